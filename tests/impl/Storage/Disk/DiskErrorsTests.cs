using Vigil.Server.Hosting;
using Xunit;

namespace Vigil.Tests.Impl.Storage.Disk;

/// <summary>A limit on open files is not reported as a fault of the disk.</summary>
public sealed class DiskErrorsTests
{
    /// <summary>The numbers are EMFILE and ENFILE.</summary>
    [Theory]
    [InlineData(24, "this process has reached its limit on open files", "ulimit -n")]
    [InlineData(23, "this machine has reached its limit on open files", "sysctl fs.file-max")]
    public void A_limit_on_open_files_is_named(int error, string cause, string remedy)
    {
        var text = DiskErrors.Explain("/d", new IOException("appending failed", new IOException("Too many", error)));
        Assert.StartsWith($"--data-dir /d can't be written: {cause}", text, StringComparison.Ordinal);
        Assert.Contains($": raise the limit ({remedy}", text, StringComparison.Ordinal);
        Assert.DoesNotContain("check the disk", text, StringComparison.Ordinal);
    }
}
