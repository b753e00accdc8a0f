using System.Text;
using Vigil.Server.Hosting;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Cli;

/// <summary>Members have the same secret, however the file with its text was saved.</summary>
public sealed class PeerSecretFileTests
{
    private const string Text = "0123456789abcdef0123456789abcdef";

    public static TheoryData<byte[]> Files =>
    [
        Encoding.UTF8.GetBytes(Text),
        Encoding.UTF8.GetBytes(Text + "\r\n"),
        [.. Encoding.UTF8.Preamble, .. Encoding.UTF8.GetBytes(Text + "\r\n")],
        [.. Encoding.Unicode.Preamble, .. Encoding.Unicode.GetBytes(Text + "\r\n")],
        [.. Encoding.BigEndianUnicode.Preamble, .. Encoding.BigEndianUnicode.GetBytes(Text)],
    ];

    [Theory]
    [MemberData(nameof(Files))]
    public void The_same_text_is_the_same_secret_in_any_encoding(byte[] content) =>
        Assert.Equal(IdOf(Encoding.UTF8.GetBytes(Text)), IdOf(content));

    [Fact]
    public void Random_bytes_are_taken_as_they_are()
    {
        byte[] one = [0xff, 0xfe, .. Enumerable.Range(100, 32).Select(i => (byte)i)];
        byte[] other = [.. one.SkipLast(1), 0xcc];
        Assert.NotEqual(IdOf(one), IdOf(other));
    }

    /// <summary>A proof, which is the same only for the same secret.</summary>
    private static string IdOf(byte[] content)
    {
        using var file = TemporaryFile.With("");
        File.WriteAllBytes(file.Path, content);
        return Convert.ToHexString(PeerSecretFile.Read(file.Path).Prove("test"));
    }
}
