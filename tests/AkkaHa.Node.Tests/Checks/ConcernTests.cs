using AkkaHa.Cluster.Events;

namespace AkkaHa.Node.Tests.Checks;

public sealed class ConcernTests
{
    [Fact]
    public void Each_concern_is_new_once()
    {
        IReadOnlyList<string> found = ["in less than 30 days"];
        var concerns = new Concerns(() => found);

        Assert.Empty(concerns.ProblemsOf(new("a")));
        Assert.Equal(found, concerns.Refresh());
        Assert.Empty(concerns.Refresh());
        found = ["in less than 7 days"];
        Assert.Equal(found, concerns.Refresh());
        Assert.Equal(found, concerns.ProblemsOf(new("a")).Select(problem => problem.Text));
    }
}
