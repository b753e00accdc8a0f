using Grpc.Core;

namespace Vigil.Replica;

/// <summary>Connects a member to the others, over real or simulated connections. Thread-safe.</summary>
internal interface IPeerConnector
{
    /// <summary>
    /// Creates a call invoker for a member. It connects at the first call and reconnects after a failure.
    /// </summary>
    /// <param name="member">The member's id and peer URLs; this method is called again when they change.</param>
    CallInvoker Connect(Api.Member member);
}
