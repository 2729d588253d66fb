using System.Net;
using System.Text;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing.Ipmi;
using AkkaHa.Devices.Fencing.Redfish;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Devices.Processes;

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

    /// <summary>Whether the protocol that would be used has refused the user or the password.</summary>
    public bool RefusesLogin { get; init; }

    /// <summary>Why an IPMI login neither worked nor was refused; null otherwise.</summary>
    public string? IpmiError { get; init; }

    /// <exception cref="FormatException">It is not HOST or HOST:PORT.</exception>
    public static (string Host, int? Port) CheckAddress(string address) =>
        FenceAddress.Split(address) is var (host, port) && RedfishSettings.IsAddress(host, port ?? RedfishSettings.DefaultPort)
            ? (host, port)
            : throw new FormatException($"The BMC address '{address}' is not a host name or an IP address.");

    /// <summary>Probes HOST or HOST:PORT, and switches nothing. The file is only named in messages.</summary>
    public static async Task<BmcProbe> RunAsync(
        string address, string user, string password, string passwordFile, TimeProvider time, CancellationToken stop)
    {
        var (host, port) = CheckAddress(address);
        var settings = new RedfishSettings("", host, user, passwordFile) { Port = port ?? RedfishSettings.DefaultPort };
        var ping = PresencePing.IsAnsweredAsync(host, port ?? IpmiSettings.DefaultPort, PingTimeout, time, stop);
        var redfish = await TryRedfishAsync(settings, password, time, stop).ConfigureAwait(false);
        var found = redfish with { HasIpmi = await ping.ConfigureAwait(false) };
        if (found.UsesRedfish || !found.HasIpmi)
            return found;
        var ipmi = new IpmiSettings("setup", host, user, "") { Port = port ?? IpmiSettings.DefaultPort, DetectsCipher = true };
        return await found.WithIpmiLoginAsync(ipmi, password, time, stop).ConfigureAwait(false);
    }

    private async Task<BmcProbe> WithIpmiLoginAsync(
        IpmiSettings settings, string password, TimeProvider time, CancellationToken stop)
    {
        var scratch = Directory.CreateTempSubdirectory("akkaha-bmc-");
        try
        {
            settings = settings with { PasswordFile = Path.Combine(scratch.FullName, "password") };
            SecretFile.Write(settings.PasswordFile, Encoding.UTF8.GetBytes(password));
            IFenceDevice device = new IpmiDevice(settings, new ToolRunner(time), time);
            var reading = await device.StatusAsync(new NodeName("host"), stop).ConfigureAwait(false);
            var isRefused = device.Logins?.Last is { IsRefusal: true };
            var isUnclear = reading.State == PowerState.Unknown && !isRefused;
            return this with { RefusesLogin = isRefused, IpmiError = isUnclear ? reading.Detail : null };
        }
        finally
        {
            scratch.Delete(recursive: true);
        }
    }

    private static async Task<BmcProbe> TryRedfishAsync(
        RedfishSettings settings, string password, TimeProvider time, CancellationToken stop)
    {
        var (client, hasRedfish) = (new RedfishClient(settings, () => password, time), false);
        try
        {
            hasRedfish = (await client.GetAsync(RedfishClient.Root, stop).ConfigureAwait(false))["Systems"].IsObject;
            var systems = await RedfishSystem.ListAsync(client, stop).ConfigureAwait(false);
            var isUsable = systems.Exists(system => system is { Power: not PowerState.Unknown, ResetTarget: not null });
            return new(false, hasRedfish, settings.Fingerprint, isUsable ? null : "has no system whose power it can switch");
        }
        catch (RedfishException e)
        {
            return settings.Fingerprint is null && client.Untrusted is { } found
                ? await TryRedfishAsync(settings with { Fingerprint = found }, password, time, stop).ConfigureAwait(false)
                : new(false, hasRedfish, settings.Fingerprint, e.Message)
                {
                    RefusesLogin = hasRedfish && e.Status == HttpStatusCode.Unauthorized,
                };
        }
    }
}
