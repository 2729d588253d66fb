namespace AkkaHa.TestSupport.Requirements;

/// <summary>For tests of nodes whose timeouts run on the real clock: no other test runs beside them.</summary>
[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class RealTimeCollection
{
    public const string Name = "real time";
}
