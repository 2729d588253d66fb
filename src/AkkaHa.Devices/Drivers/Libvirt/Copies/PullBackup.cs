using System.Collections.Immutable;
using System.Globalization;
using System.Xml.Linq;
using AkkaHa.Devices.Drivers.Libvirt.Domains;
using AkkaHa.Devices.Drivers.Libvirt.Rpc;
using AkkaHa.Devices.Host.Rehearsals;

namespace AkkaHa.Devices.Drivers.Libvirt.Copies;

/// <summary>
/// Exports a running guest's disks, read-only and as of one moment, with libvirt's pull-mode backup. QEMU saves each
/// block to a scratch file before the guest overwrites it. The guest's write would fail if that file could not grow, so
/// its space is allocated in advance, and the export ends when half of it is used.
/// </summary>
internal sealed class PullBackup(LibvirtSettings settings, LibvirtApi libvirt, LibvirtFiles files, Workspace workspace)
{
    public const string SocketName = "rehearsal.nbd";

    private const long HeaderBytes = 16L << 20;

    private readonly RehearsalVirsh _virsh = new(settings, libvirt, files, workspace);

    public async Task<LocalExport> BeginAsync(Guid uuid)
    {
        var domain = DomainElements.Parse(await _virsh.Client.RunAsync(["dumpxml", $"{uuid}"]).ConfigureAwait(false));
        if (WouldLoseMacvtap(domain))
            throw new IOException("exporting its disks could cut off its macvtap NIC under AppArmor");
        var calls = new BlockedCalls(files, workspace);
        var daemon = await calls.FindDaemonAsync().ConfigureAwait(false);
        var socket = $"{files.PrivateDirectory(domain.DomainName())}/{SocketName}";
        workspace.OnUndo(AbortScript(uuid, domain.DomainName(), socket));

        var (images, disks) = (new ScratchImages(workspace, _virsh), new XElement("disks"));
        var sizes = ImmutableSortedDictionary.CreateBuilder<string, long>(StringComparer.Ordinal);
        foreach (var disk in CopyDomain.WritableDisks(domain))
        {
            var target = disk.Get("target", "dev")!;
            var size = sizes[target] = await CapacityAsync(uuid, target).ConfigureAwait(false);
            var scratch = await images.CreateAsync("scratch", target, size, ScratchImages.IsEncrypted(disk))
                .ConfigureAwait(false);
            await ReserveAsync(scratch.Get("file")!, target, size).ConfigureAwait(false);
            disks.Add(new XElement("disk", new XAttribute("name", target), new XAttribute("type", "file"), scratch));
        }

        var job = await DomainClient.RequireAsync(_virsh.Client.Api.JobAsync(uuid)).ConfigureAwait(false);
        if (job.Value!.Exists)
            throw new IOException("libvirt is running another job on it, such as a backup");
        var server = CopyDomain.Element("server", "transport", "unix", "socket", socket);
        var backup = new XElement("domainbackup", new XAttribute("mode", "pull"), server, disks);
        await _virsh.Client.RunAsync(["backup-begin", $"{uuid}", "/dev/stdin", "--reuse-external"], backup.Text())
            .ConfigureAwait(false);
        _ = calls.WatchAsync(daemon);
        return new(files.Local(socket), sizes.ToImmutable(), CopyDomain.Agent(domain).Get("state") == "connected");
    }

    /// <summary>
    /// At the end of a backup job, libvirt rebuilds a running domain's AppArmor profile from its XML. That drops the
    /// rule for <c>/dev/tapN</c>, which it added at the start.
    /// </summary>
    internal static bool WouldLoseMacvtap(XElement running) =>
        running.Elements("seclabel").Any(label => label.Get("model") == "apparmor" && label.Get("type") == "dynamic")
        && running.Devices("interface").Any(nic => nic.Get("type") == "direct" || nic.Get("target", "managed") == "no");

    // 'domjobabort' aborts whichever job runs, so it is sent only while the job is this one, and accepted only once.
    private string AbortScript(Guid uuid, string name, string socket) => $$"""
        aborted=
        while grep -qs '<scratch .*{{workspace.Name}}' {{_virsh.InShellPaths(files.Status(name))}}; do
            [ -n "$aborted" ] || { {{_virsh.InShell}} domjobabort {{uuid}} && aborted=yes; }
            sleep 0.2
        done
        rm -f {{_virsh.InShellPaths(socket)}}
        """;

    private async Task<long> CapacityAsync(Guid uuid, string target)
    {
        var rows = await _virsh.Client.RunAsync(["domblkinfo", $"{uuid}", target]).ConfigureAwait(false);
        return long.TryParse(DomainClient.Info(rows)["Capacity"].FirstOrDefault(), CultureInfo.InvariantCulture, out var bytes)
            ? bytes
            : throw new IOException($"libvirt does not report the size of {target}");
    }

    private Task ReserveAsync(string file, string target, long diskBytes)
    {
        // The tables of qcow2 take less than a thousandth of the data.
        var (most, limit) = (diskBytes + (diskBytes / 1000) + HeaderBytes, workspace.Settings.ReserveBytes);
        if (most > limit)
        {
            workspace.EndIf(() => new FileInfo(file) is { Exists: true } scratch && scratch.Length > limit / 2
                ? $"the guest has changed {scratch.Length >> 20} MiB of {target} meanwhile (akkaha.rehearsal.reserve)"
                : null);
        }

        return workspace.ReserveAsync(file, Math.Min(most, limit));
    }
}
