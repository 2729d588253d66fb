using System.Net;
using AkkaHa.Devices.Linux.Host;

namespace AkkaHa.Devices.Linux.Network;

/// <summary>One result of checking a host.</summary>
/// <param name="IsProblem">Whether it needs action.</param>
/// <param name="Text">A sentence with the finding and its remedy.</param>
internal sealed record Finding(bool IsProblem, string Text)
{
    /// <summary>Whether the check was inconclusive.</summary>
    public bool IsOpen { get; init; }

    /// <summary>The network that it concerns, if any (<see cref="NetworkUses"/>).</summary>
    public string? Network { get; init; }
}

/// <summary>Finds networks of a node that fail together, because they share an interface, cable and switch.</summary>
internal static class NetworkCheck
{
    private const int AnyPort = 2049;

    /// <summary>Checks this host.</summary>
    /// <param name="uses">
    /// The purpose of each local address: <c>cluster</c>, <c>second link</c>, <c>migration</c>.
    /// </param>
    /// <param name="hasSecondLink">Whether a second cluster link is configured.</param>
    public static IReadOnlyList<Finding> Run(IReadOnlyList<(string Use, string Host)> uses, bool hasSecondLink) =>
        Evaluate([.. uses.Select(u => (u.Use, DeviceOf(u.Host), u.Host)), .. Storages()], Interfaces.UnderlyingDevices, hasSecondLink);

    /// <summary>Evaluates which networks share an interface.</summary>
    /// <param name="uses">Each network's purpose, interface (null if none), and local or remote address.</param>
    /// <param name="underlyingDevices">Returns the devices underlying an interface.</param>
    /// <param name="hasSecondLink">Whether a second cluster link is configured.</param>
    internal static IReadOnlyList<Finding> Evaluate(
        IReadOnlyList<(string Use, string? Device, string Where)> uses,
        Func<string, IReadOnlySet<string>> underlyingDevices,
        bool hasSecondLink)
    {
        var findings = new List<Finding>();
        foreach (var (use, device, where) in uses)
        {
            findings.Add(device is null
                ? new Finding(
                    true,
                    $"{use}: no interface of this host has or routes to {where}. Correct the address, or bring its interface up.")
                { Network = use }
                : new Finding(false, $"{use}: {where} on {device}."));
        }

        foreach (var cluster in uses.Where(u => u.Use is NetworkUses.Cluster && u.Device is not null))
        {
            bool SharesAddress(string use, string where) => use == NetworkUses.Migration && where == cluster.Where;
            foreach (var other in uses.Where(
                u => u.Use is not NetworkUses.Cluster && u.Device is not null && !SharesAddress(u.Use, u.Where)))
            {
                var shared = underlyingDevices(cluster.Device!).Intersect(underlyingDevices(other.Device!)).ToList();
                if (shared.Count > 0)
                    findings.Add(new Finding(
                        other.Use == NetworkUses.SecondLink,
                        $"{other.Use} ({other.Where}) and cluster share {string.Join(" and ", shared)}: {Consequence(other.Use)}")
                    {
                        IsOpen = true,
                        Network = other.Use,
                    });
            }

            if (uses.Any(u => SharesAddress(u.Use, u.Where)))
                findings.Add(Warning(
                    "migration and cluster share one address: migration traffic can delay heartbeats. Set akkaha.network.migration, or limit akkaha.hypervisor.migration.bandwidth."));
        }

        if (!hasSecondLink)
            findings.Add(Warning(
                "There is only one cluster link, so a switch failure loses quorum. Give every node a second-address on another switch."));
        return findings;
    }

    // A site with one network works, so that is no failure.
    private static Finding Warning(string text) => new(false, text) { IsOpen = true };

    private static string Consequence(string use) => use switch
    {
        NetworkUses.SecondLink => "both links fail with it. Put the second link on another interface and another switch.",
        NetworkUses.Migration =>
            "migration traffic can delay heartbeats. Put it on a dedicated network, or limit akkaha.hypervisor.migration.bandwidth.",
        _ => "heavy disk I/O can delay heartbeats, and one switch failure cuts both. Put the cluster or the storage on a dedicated network.",
    };

    private static IEnumerable<(string Use, string? Device, string Where)> Storages()
    {
        if (!File.Exists("/proc/self/mountinfo"))
            yield break;
        foreach (var mount in NetworkMount.All().Where(mount => mount.Server.Length > 0))
            yield return ($"storage {mount.MountPoint}", DeviceToward(mount.Server), mount.Server);
    }

    private static string? DeviceToward(string host)
    {
        try
        {
            return DeviceOf(LocalAddress.Toward(host, AnyPort));
        }
        catch (InvalidOperationException)
        {
            return null;
        }
    }

    private static string? DeviceOf(string host)
    {
        if (IPAddress.TryParse(host, out var address))
            return Interfaces.With(address);
        try
        {
            return Dns.GetHostAddresses(host).Select(Interfaces.With).FirstOrDefault(device => device is not null);
        }
        catch (System.Net.Sockets.SocketException)
        {
            return null;
        }
    }
}

/// <summary>The names of a node's networks.</summary>
internal static class NetworkUses
{
    /// <summary>Remoting.</summary>
    public const string Cluster = "cluster";

    public const string SecondLink = "second link";

    public const string Migration = "migration";
}
