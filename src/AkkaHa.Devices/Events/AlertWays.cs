using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Events;

/// <summary>Tells each event on several ways at once: one that fails keeps no other from telling it.</summary>
internal sealed class AlertWays(IReadOnlyCollection<IAlert> ways) : IAlert
{
    /// <inheritdoc />
    public bool Tells(string kind) => ways.Any(way => way.Tells(kind));

    /// <inheritdoc />
    public async Task<string?> RaiseAsync(NodeName node, StoredEvent happened)
    {
        var problems = await Task.WhenAll(ways.Select(way => way.RaiseAsync(node, happened))).ConfigureAwait(false);
        return problems.OfType<string>().ToList() is { Count: > 0 } told ? string.Join("; ", told) : null;
    }
}
