using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Fencing.Agents;

/// <summary>The reservation key of each node, as <c>fence_mpath</c> and <c>fence_scsi</c> determine it.</summary>
internal sealed class ReservationKeys(AgentSettings settings, IToolRunner tools, NodeName self)
{
    /// <exception cref="IOException">A plug is no key, or two nodes have the same.</exception>
    public async Task<Dictionary<NodeName, ulong>> ReadAsync(CancellationToken stop)
    {
        var plugs = settings.Plugs.ToDictionary();
        if ((settings.Parameter("key") ?? settings.Parameter("plug") ?? settings.Parameter("port")) is { } common)
            plugs.TryAdd(self, common);
        Dictionary<NodeName, ulong> keys = [];
        foreach (var (node, plug) in plugs)
        {
            var key = Parse(settings.Parameter("key") ?? plug)
                ?? (settings.IsFenceScsi ? Parse(await DeriveAsync(plug, stop).ConfigureAwait(false)) : null);
            // Registering the key 0 removes a registration.
            if (key is null or 0 || keys.ContainsValue(key.Value))
                throw new IOException($"the plug of {node} must be a hexadecimal key that is unique and not 0");
            keys[node] = key.Value;
        }

        return keys;
    }

    public static ulong? Parse(string text) => ulong.TryParse(
        text.StartsWith("0x", StringComparison.Ordinal) ? text[2..] : text,
        NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var key) ? key : null;

    // For fence_scsi, a plug may be the name of a Corosync node.
    private async Task<string> DeriveAsync(string name, CancellationToken stop)
    {
        var cluster = Digest(
            await CorosyncAsync("totem.cluster_name", @"\(str\) = (\S+)$", stop).ConfigureAwait(false));
        if (settings.Parameter("key_value") == "hash")
            return cluster + Digest(name);
        var entry = $@"\.(\d+)\.(?:name|ring._addr) \(str\) = {Regex.Escape(name)}$";
        return cluster + (await CorosyncAsync("nodelist", entry, stop).ConfigureAwait(false)).PadLeft(4, '0');
    }

    private async Task<string> CorosyncAsync(string prefix, string pattern, CancellationToken stop)
    {
        var program = settings.Parameter("corosync_cmap_path") ?? "corosync-cmapctl";
        var answer = await tools.AskAsync(program, [prefix], settings.Timing.CallTimeout, stop).ConfigureAwait(false);
        return Regex.Match(answer.Output, pattern, RegexOptions.Multiline) is { Success: true } found
            ? found.Groups[1].Value
            : throw new IOException("a plug is no hexadecimal key, and Corosync does not know it as a node"
                + (answer.Problem is { } problem ? $" ({problem})" : ""));
    }

    [SuppressMessage("Security", "CA5351", Justification = "The keys must equal the agent's, and are no secrets.")]
    private static string Digest(string text) => Convert.ToHexString(MD5.HashData(Encoding.ASCII.GetBytes(text)))[..4];
}
