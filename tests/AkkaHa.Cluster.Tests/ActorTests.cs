using Akka.TestKit.Xunit2;

namespace AkkaHa.Cluster.Tests;

/// <summary>Base class for actor tests, with long timeouts for busy machines and short poll intervals.</summary>
public abstract class ActorTests(string config = "") : TestKit("akka.test.single-expect-default = 20s\n" + config)
{
    protected static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan LookAgain = TimeSpan.FromMilliseconds(10);

    /// <summary>Waits until a condition holds. By default, the test kit polls only ten times.</summary>
    protected void Await(Func<bool> condition) => AwaitCondition(condition, Patience, LookAgain);
}
