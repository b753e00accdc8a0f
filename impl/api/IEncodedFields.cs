using System.Buffers;

namespace Vigil.Api;

/// <summary>Fields of a message that the server has already encoded.</summary>
internal interface IEncodedFields
{
    /// <summary>Their size in bytes.</summary>
    int Length { get; }

    /// <summary>Writes the fields. Call it only once.</summary>
    void MoveTo(IBufferWriter<byte> output);
}
