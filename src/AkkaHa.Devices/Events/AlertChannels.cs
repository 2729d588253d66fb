using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Events;

/// <summary>Sends each event through several channels at once. A failing channel does not affect the others.</summary>
internal sealed class AlertChannels(IReadOnlyCollection<IAlert> channels) : IAlert
{
    public bool Tells(string kind) => channels.Any(channel => channel.Tells(kind));

    public async Task<string?> RaiseAsync(NodeName node, StoredEvent happened)
    {
        var problems = await Task.WhenAll(channels.Select(channel => channel.RaiseAsync(node, happened))).ConfigureAwait(false);
        return problems.OfType<string>().ToList() is { Count: > 0 } failures ? string.Join("; ", failures) : null;
    }
}
