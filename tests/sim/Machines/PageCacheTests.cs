using System.Text;
using System.Text.RegularExpressions;
using Vigil.Sim.Engine;
using Xunit;

namespace Vigil.Tests.Sim.Machines;

/// <summary>The states that a power cut can leave on a journaling file system, and no others.</summary>
public sealed class PageCacheTests
{
    [Fact]
    public void An_append_ends_after_a_write_or_a_page() => Assert.Equal(
        ["a100", "a100 b3000", "a100 b3000 c3000", "a100 b3000 c996"],
        StatesAfter(old: 100, static disk => disk.Write(100, 'b', 3000).Write(3100, 'c', 3000)));

    [Fact]
    public void Each_sector_is_old_or_new() => Assert.Equal(
        ["a1024", "a512 b512", "b1024", "b512 a512"],
        StatesAfter(old: 1024, static disk => disk.Write(0, 'b', 1024)));

    [Fact]
    public void A_truncation_is_atomic() => Assert.Equal(
        ["", "a4096", "b10"], StatesAfter(old: 4096, static disk => disk.Empty().Write(0, 'b', 10)));

    [Theory]
    [InlineData(34, new[] { "a10", "b10" })]
    [InlineData(35, new[] { "b10" })]
    public void Data_is_written_back_by_age(int seconds, string[] expected) =>
        Assert.Equal(expected, StatesAfter(old: 10, disk => disk.Write(0, 'b', 10).Wait(seconds)));

    [Theory]
    [InlineData(34, new[] { "file", "first", "first second" })]
    [InlineData(35, new[] { "first second" })]
    public void Changes_of_names_keep_their_order(int seconds, string[] expected) => Assert.Equal(
        expected,
        StatesAfter(
            old: 0,
            disk =>
            {
                disk.Image.Rename("file", "first");
                disk.Image.Create("second");
                disk.Wait(seconds);
            },
            static image => string.Join(' ', image.Names)));

    private static SortedSet<string> StatesAfter(int old, Action<Disk> change, Func<DiskImage, string>? describe = null)
    {
        var states = new SortedSet<string>(StringComparer.Ordinal);
        for (var seed = 0UL; seed < 300; seed++)
        {
            var disk = new Disk(old);
            change(disk);
            disk.Image.Crash(new ChoiceStream(new RandomWalk(seed)), disk.Cache);
            states.Add((describe ?? RunLengths)(disk.Image));
        }

        return states;
    }

    private static string RunLengths(DiskImage image) => string.Join(
        ' ',
        Regex.Matches(Encoding.Latin1.GetString(image.Read("file")), @"(.)\1*")
            .Select(static run => $"{run.Value[0]}{run.Length}"));

    /// <summary>A disk with one durable file of the letter a.</summary>
    private sealed class Disk
    {
        public Disk(int length)
        {
            Image.Put("file", Letters('a', length));
            Cache = new PageCache(Image);
        }

        public DiskImage Image { get; } = new("disk");

        public PageCache Cache { get; }

        public Disk Write(int offset, char letter, int count) =>
            Change(file => file.Write(offset, Letters(letter, count)));

        public Disk Empty() => Change(static file => file.Truncate(0));

        public void Wait(int seconds) => Cache.WriteBack(TimeSpan.FromSeconds(seconds));

        private static byte[] Letters(char letter, int count) => Encoding.Latin1.GetBytes(new string(letter, count));

        private Disk Change(Action<DiskNode> change)
        {
            change(Image.Find("file"));
            Cache.NoteWrite(Image.Find("file"));
            return this;
        }
    }
}
