namespace AkkaHa.Cli.Tests;

/// <summary>Labs run one at a time: their time limits assume both cores.</summary>
[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class LabCollection
{
    public const string Name = "lab";
}
