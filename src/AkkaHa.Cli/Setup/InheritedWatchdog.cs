using System.Text.Json.Nodes;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Node.Settings;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Setup;

/// <summary>
/// The watchdog of the machine that last had a joining node's name. The state log shows that it had one. Its settings
/// were lost with it, so those of the inviting node stand in.
/// </summary>
/// <param name="Settings">The inviting node's.</param>
/// <param name="Proved">Whether failovers relied on it.</param>
internal sealed record InheritedWatchdog(WatchdogSettings Settings, bool Proved)
{
    /// <summary>Null if that machine had none, or if this node's daemon does not run.</summary>
    public static async Task<InheritedWatchdog?> FindAsync(NodeSettings inviter, NodeName node)
    {
        if (inviter.Api.Socket is not { } socket || LocalSocket.Refusal(socket) is not null)
            return null;
        var endpoint = NodeEndpoint.Of(socket);
        await using var client = OperatorClient.Start(endpoint);
        var status = await client.Ask(endpoint, StatusRequest.Instance).ConfigureAwait(false);
        var facts = status.Nodes.Find(known => known.Name == node)?.Facts ?? NodeFacts.None;
        return facts.HasFlag(NodeFacts.HasWatchdog)
            ? new(inviter.Watchdog, facts.HasFlag(NodeFacts.HasProvingWatchdog))
            : null;
    }

    public static InheritedWatchdog Read(JsonNode json) => new(
        new((string?)json["device"], TimeSpan.FromSeconds((int)json["timeout"]!))
        {
            ProvesWithSoftdog = (bool)json["softdog"]!,
            ProvesOnVirtualHost = (bool)json["virtualHost"]!,
        },
        (bool)json["proved"]!);

    public JsonObject Write() => new()
    {
        ["device"] = Settings.Device,
        ["timeout"] = (int)Settings.Timeout.TotalSeconds,
        ["softdog"] = Settings.ProvesWithSoftdog,
        ["virtualHost"] = Settings.ProvesOnVirtualHost,
        ["proved"] = Proved,
    };
}
