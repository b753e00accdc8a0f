using Grpc.Core;

namespace Vigil.Sim.Engine;

/// <summary>Receives the next frame of a <see cref="Pipe"/>.</summary>
internal interface IReceiver
{
    /// <summary>Called when a frame arrives.</summary>
    void Received(Frame frame);

    /// <summary>Called when no more frames will arrive.</summary>
    void Broken(Status status);
}
