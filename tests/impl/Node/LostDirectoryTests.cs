using Vigil.Sim.Harness;
using Vigil.Storage;
using Xunit;

namespace Vigil.Tests.Impl.Node;

/// <summary>A member that has lost its directory neither votes nor follows, whoever starts first.</summary>
public sealed class LostDirectoryTests
{
    /// <param name="order">The members as they start: the Leader, the one that has Forgotten, the one Behind.</param>
    /// <param name="isIdle">Whether nothing was written before, so that no disk says what was committed.</param>
    [Theory]
    [InlineData("FBL", false)]
    [InlineData("FBL", true)]
    [InlineData("BFL", false)]
    [InlineData("FLB", false)]
    [InlineData("LFB", false)]
    [InlineData("LBF", false)]
    public void An_acknowledged_write_survives_the_loss_of_one_directory(string order, bool isIdle)
    {
        var stage = new ClusterStage(new WorldOptions { Members = 3 });
        stage.Run(async () =>
        {
            if (!isIdle)
            {
                await stage.PutAsync("early", 1);
                await stage.SleepAsync(1);
            }

            var members = stage.Cluster.Members.OrderBy(member => member != stage.Leader).ToList();
            var (leader, forgotten, behind) = (members[0], members[1], members[2]);
            behind.Kill(isSilent: false);
            await stage.PutAsync("precious", 1);
            leader.Kill(isSilent: false);
            forgotten.Kill(isSilent: false);
            forgotten.Disk.Names.ToList().ForEach(forgotten.Disk.Remove);

            foreach (var letter in order)
            {
                members["LFB".IndexOf(letter, StringComparison.Ordinal)].Start();
                await stage.SleepAsync(20);
            }

            Assert.Equal("v", await stage.GetAsync("precious"));
            Assert.Equal(leader.Store?.Hash().Value, behind.Store?.Hash().Value);
            var end = Assert.IsType<StorageException>(Assert.Single(stage.Failures));
            Assert.Contains("has already been bootstrapped", end.Message, StringComparison.Ordinal);
            stage.Failures.Clear();
        });
    }
}
