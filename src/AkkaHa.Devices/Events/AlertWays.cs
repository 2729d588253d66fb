using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Events;

/// <summary>Sends each event through several channels at once. A failing channel does not affect the others.</summary>
internal sealed class AlertWays(IReadOnlyCollection<IAlert> ways) : IAlert
{
    public bool Tells(string kind) => ways.Any(way => way.Tells(kind));

    public async Task<string?> RaiseAsync(NodeName node, StoredEvent happened)
    {
        var problems = await Task.WhenAll(ways.Select(way => way.RaiseAsync(node, happened))).ConfigureAwait(false);
        return problems.OfType<string>().ToList() is { Count: > 0 } told ? string.Join("; ", told) : null;
    }
}
