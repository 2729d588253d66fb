using Xunit.Abstractions;
using Xunit.Sdk;

namespace AkkaHa.TestSupport.Requirements;

/// <summary>
/// Starts the collections whose name begins with <see cref="Slow"/> first. xUnit's order is random, and a slow
/// collection that starts last runs alone while the other cores are idle.
/// </summary>
internal sealed class SlowFirstOrderer : ITestCollectionOrderer
{
    public const string Slow = "slow: ";

    public IEnumerable<ITestCollection> OrderTestCollections(IEnumerable<ITestCollection> testCollections) =>
        new DefaultTestCollectionOrderer().OrderTestCollections(testCollections)
            .OrderByDescending(collection => collection.DisplayName.StartsWith(Slow, StringComparison.Ordinal));
}
