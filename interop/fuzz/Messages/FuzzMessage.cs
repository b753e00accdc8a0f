using Google.Protobuf;
using Vigil.Interop.Fuzz.Wire;
using Vigil.Sim.Engine;

namespace Vigil.Interop.Fuzz.Messages;

/// <summary>One message, which is determined by the seed, its number, and the ids of the members.</summary>
/// <param name="Number">The number of the message.</param>
/// <param name="Port">The port that it is sent to.</param>
/// <param name="IsForPeers">Whether this is a peer port.</param>
/// <param name="Kind">The layer at which it is invalid.</param>
/// <param name="Call">The method that it calls, or would call.</param>
/// <param name="Bytes">The bytes after the call's headers; for invalid frames, all bytes of the connection.</param>
internal sealed record FuzzMessage(int Number, int Port, bool IsForPeers, FuzzKind Kind, Call Call, byte[] Bytes)
{
    /// <summary>A further header of the call; null for none.</summary>
    public (string Name, string Value)? Header { get; private init; }

    /// <summary>Creates the message with a given number.</summary>
    public static FuzzMessage Of(int seed, int number, Targets targets)
    {
        var random = new Random(Mix(seed, number));
        var isForPeers = random.Next(10) < 3;
        var place = isForPeers || random.Next(3) == 0 ? random.Next(1, targets.Members.Count) : 0;
        var member = targets.Members[place];
        var names = new Names(targets.ClusterId, member.Id, [.. targets.Members.Select(one => one.Id)]);
        var kind = random.Next(20) switch
        {
            < 3 => FuzzKind.Frames,
            < 5 => FuzzKind.Prefix,
            _ => FuzzKind.Message,
        };

        // A message that must be parsed to be made harmless can't be modified afterwards.
        var calls = isForPeers ? Messages.Call.OfPeers : Messages.Call.OfClients;
        var call = calls[random.Next(calls.Count)];
        kind = call.IsSharp ? FuzzKind.Message : kind;
        var message = new Maker(random, names).Make(call.Request).ToByteArray();
        if (kind == FuzzKind.Message)
        {
            message = Mutator.Message(message, random);
        }

        var body = Frames.Prefixed(Harmless.Repair(call.Request, message, names));
        return new FuzzMessage(
            number,
            isForPeers ? member.PeerPort : member.ClientPort,
            isForPeers,
            kind,
            call,
            kind switch
            {
                FuzzKind.Frames => Mutator.Frames(WithOthers(Frames.Call(1, call.Path, body), random), random),
                FuzzKind.Prefix => Mutator.Prefix(body, random),
                _ => body,
            })
        {
            Header = kind != FuzzKind.Frames && random.Next(4) == 0 ? AnyHeader(random) : null,
        };
    }

    /// <summary>A header that HTTP/2 allows, though gRPC may not.</summary>
    private static (string, string) AnyHeader(Random random)
    {
        var name = random.GetString("az09-_.!#$%&'*+^`|~", random.Next(1, 4));
        string[] names = [name, $"{name}-bin", "token", "hasleader"];
        return (names[random.Next(names.Length)], random.GetString("AQaz09+/=,.%\"", random.Next(9)));
    }

    /// <summary>The connection preface, the call, and other frames that a client may send.</summary>
    private static byte[] WithOthers(byte[] call, Random random)
    {
        List<byte> bytes = [.. Frames.Opening];
        for (var i = random.Next(3); i > 0; i--)
        {
            bytes.AddRange(Other(random));
        }

        bytes.AddRange(call);
        for (var i = random.Next(3); i > 0; i--)
        {
            bytes.AddRange(Other(random));
        }

        return [.. bytes];
    }

    private static byte[] Other(Random random) => random.Next(5) switch
    {
        0 => Frames.Frame(Frames.Ping, 0, 0, new byte[8]),
        1 => Frames.Frame(Frames.Settings, 0, 0, [0, (byte)random.Next(1, 7), 0, 0, 0x40, 0]),
        2 => Frames.Frame(Frames.WindowUpdate, 0, random.Next(2), [0, 0, 1, 0]),
        3 => Frames.Frame(Frames.ResetStream, 0, 1, [0, 0, 0, 8]),
        _ => Frames.Frame(Frames.Priority, 0, 1, [0, 0, 0, 3, 16]),
    };

    /// <summary>Mixes two numbers into one that differs a lot from those of its neighbours.</summary>
    private static int Mix(int seed, int number) =>
        unchecked((int)SplitMix.Mix((((ulong)(uint)seed << 32) | (uint)number) + SplitMix.Increment));
}
