using System.Globalization;
using AkkaHa.Devices.Linux.Network;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>
/// How long corosync takes to drop a dead node, in milliseconds as in corosync.conf(5). No guest can change its node
/// meanwhile, because <c>/etc/pve</c> is blocked.
/// </summary>
internal sealed record CorosyncTiming(int Nodes, int Token, int Coefficient, int? Consensus)
{
    private const int DefaultToken = 3000;
    private const int DefaultCoefficient = 650;
    private const double DefaultConsensusFactor = 1.2;

    // What Proxmox gives new clusters.
    private const int ProxmoxCoefficient = 125;

    // A smaller gain is not worth a change of corosync.conf.
    private static readonly TimeSpan NotableGain = TimeSpan.FromSeconds(3);

    public TimeSpan Delay
    {
        get
        {
            var token = Token + ((double)Math.Max(0, Nodes - 2) * Coefficient);
            return TimeSpan.FromMilliseconds(Nodes == 0 ? 0 : token + (Consensus ?? (DefaultConsensusFactor * token)));
        }
    }

    public static CorosyncTiming Parse(IEnumerable<string> lines)
    {
        var keys = lines.Select(line => line.Split('#')[0].Split(':', 2, StringSplitOptions.TrimEntries))
            .Where(pair => pair.Length == 2).ToLookup(pair => pair[0], pair => pair[1]);
        return new(
            keys["ring0_addr"].Count(), Number("token") ?? DefaultToken,
            Number("token_coefficient") ?? DefaultCoefficient, Number("consensus"));

        int? Number(string key) =>
            int.TryParse(keys[key].LastOrDefault(), NumberStyles.None, CultureInfo.InvariantCulture, out var number)
                ? number
                : null;
    }

    public Finding Check()
    {
        var text = FormattableString.Invariant(
            $"With {Nodes} nodes, corosync delays each failover until {Delay.TotalSeconds:0.0} s after the failure.");
        var tuned = new CorosyncTiming(Nodes, DefaultToken, ProxmoxCoefficient, null).Delay;
        if (Delay - tuned < NotableGain)
            return new(false, text);
        var removal = Token > DefaultToken || Consensus is not null ? ", remove token and consensus" : "";
        return new(false, text + FormattableString.Invariant(
            $" For {tuned.TotalSeconds:0.0} s, set 'token_coefficient: {ProxmoxCoefficient}'{removal}")
            + " in the totem section of /etc/pve/corosync.conf, and raise its config_version.")
        {
            IsOpen = true,
        };
    }
}
