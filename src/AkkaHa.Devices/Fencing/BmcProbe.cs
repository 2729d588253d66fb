using AkkaHa.Devices.Fencing.Ipmi;
using AkkaHa.Devices.Fencing.Redfish;

namespace AkkaHa.Devices.Fencing;

/// <summary>Which protocols a BMC speaks.</summary>
/// <param name="HasIpmi">Whether it answers on the IPMI port.</param>
/// <param name="HasRedfish">Whether it has a Redfish service.</param>
/// <param name="Fingerprint">Its certificate, unless the system's authorities vouch for it.</param>
/// <param name="RedfishError">Why the account cannot read its systems; null if it can.</param>
internal sealed record BmcProbe(bool HasIpmi, bool HasRedfish, Fingerprint? Fingerprint, string? RedfishError)
{
    private static readonly TimeSpan PingTimeout = TimeSpan.FromSeconds(2);

    /// <summary>
    /// Redfish is preferred, because only it authenticates the BMC. A silent address is taken for IPMI, which needs no
    /// fingerprint.
    /// </summary>
    public bool UsesRedfish => HasRedfish && (RedfishError is null || !HasIpmi);

    /// <summary>Probes HOST or HOST:PORT, and switches nothing. The file is only named in messages.</summary>
    public static async Task<BmcProbe> RunAsync(
        string address, string user, string password, string passwordFile, TimeProvider time, CancellationToken stop)
    {
        var (host, port) = FenceAddress.Split(address);
        var settings = new RedfishSettings("", host, user, passwordFile) { Port = port ?? RedfishSettings.DefaultPort };
        if (!RedfishSettings.IsAddress(host, settings.Port))
            throw new FormatException($"The BMC address '{address}' is not a host name or an IP address.");
        var ping = PresencePing.IsAnsweredAsync(host, port ?? IpmiSettings.DefaultPort, PingTimeout, time, stop);
        var (hasRedfish, fingerprint, error) = await TryRedfishAsync(settings, password, time, stop).ConfigureAwait(false);
        return new(await ping.ConfigureAwait(false), hasRedfish, fingerprint, error);
    }

    private static async Task<(bool, Fingerprint?, string?)> TryRedfishAsync(
        RedfishSettings settings, string password, TimeProvider time, CancellationToken stop)
    {
        var (client, hasRedfish) = (new RedfishClient(settings, () => password, time), false);
        try
        {
            hasRedfish = (await client.GetAsync(RedfishClient.Root, stop).ConfigureAwait(false))["Systems"].IsObject;
            var systems = await RedfishSystem.ListAsync(client, stop).ConfigureAwait(false);
            var isUsable = systems.Exists(system => system is { Power: not PowerState.Unknown, ResetTarget: not null });
            return (hasRedfish, settings.Fingerprint, isUsable ? null : "has no system whose power it can switch");
        }
        catch (RedfishException e)
        {
            return settings.Fingerprint is null && client.Untrusted is { } found
                ? await TryRedfishAsync(settings with { Fingerprint = found }, password, time, stop).ConfigureAwait(false)
                : (hasRedfish, settings.Fingerprint, e.Message);
        }
    }
}
