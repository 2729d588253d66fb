using System.Collections.Immutable;
using AkkaHa.Core.Log;

namespace AkkaHa.Core.Tests.Log;

/// <summary>A command with a name, for logs whose content does not matter.</summary>
internal sealed record Put(string Name) : LogCommand
{
    public override string Describe() => Name;
}

/// <summary>A state machine that remembers every command: two states agree if one's list starts with the other's.</summary>
internal sealed record History(ImmutableList<LogEntry> Entries) : IStateSnapshot
{
    public static History Empty { get; } = new([]);

    public string Describe() => $"history of {Entries.Count}";
}
