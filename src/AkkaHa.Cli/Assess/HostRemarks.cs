using AkkaHa.Cli.Assess.Managers;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Devices.Storage;

namespace AkkaHa.Cli.Assess;

/// <summary>The remarks that are the same under every manager.</summary>
internal static class HostRemarks
{
    public static IEnumerable<Remark> Of(AssessedCluster cluster) =>
        [.. cluster.Hosts.SelectMany(OfHost), .. Copies(cluster), .. Unknowns(cluster)];

    public static IEnumerable<string> Texts(AssessedHost host) =>
        OfHost(host).Select(remark => SecretText.Hide(remark.Text));

    private static IEnumerable<Remark> OfHost(AssessedHost host)
    {
        if (host.Error is { } error)
        {
            yield return new(RemarkKind.Warning, "host-unreachable",
                $"{host.Name} was not assessed: {error.TrimEnd('.')}. Check that it accepts SSH as root.");
        }

        if (host.Survey?.Outage is { } outage)
            yield return new(RemarkKind.Warning, "hypervisor-down", $"{host.Name} cannot list its guests: {outage}");
        foreach (var problem in host.Survey?.Problems ?? [])
            yield return new(RemarkKind.Warning, "guest-unread", $"On {host.Name}, {problem}");
    }

    private static IEnumerable<Remark> Copies(AssessedCluster cluster) =>
        from copies in cluster.Guests.GroupBy(guest => guest.Definition.Uuid)
        where copies.Count() > 1
        select new Remark(RemarkKind.Critical, "runs-twice",
            $"{copies.First().Name} runs on {string.Join(" and ", copies.Select(copy => copy.Host))}. Unless it is "
            + "being migrated, stop one at once (virsh destroy), and check its disks.");

    private static IEnumerable<Remark> Unknowns(AssessedCluster cluster)
    {
        var unhashed = string.Join(", ", cluster.Guests.SelectMany(guest => guest.Found.Disks.All)
            .Where(disk => disk.Kind == FingerprintKind.Pending).Select(disk => disk.Name).Distinct());
        if (unhashed != "")
            yield return new(RemarkKind.Unknown, "large-images", $"Whether all hosts have the same {unhashed}.");

        var unopened = string.Join(", ", cluster.Guests.SelectMany(guest => guest.Definition.Disks)
            .Where(disk => !DiskPath.IsFile(disk.Path) && disk.Storage != "").Select(disk => disk.Storage).Distinct());
        if (unopened != "")
            yield return new(RemarkKind.Unknown, "unopened-storage", $"Whether each host can write to {unopened}.");

        yield return new(RemarkKind.Unknown, "untried",
            "Whether the guests boot on another host, and which hosts share a switch or a power feed.");
    }
}
