using System.Globalization;
using System.Xml.Linq;
using AkkaHa.Core.Model.Drills;
using AkkaHa.Devices.Drivers.Libvirt.Domains;
using AkkaHa.Devices.Drivers.Libvirt.Rpc;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Host.Rehearsals;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Inventory.Libvirt;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Libvirt.Copies;

/// <summary>Creates a guest's copy as a transient domain. The workspace's undo script destroys it.</summary>
internal sealed class CopyRun(
    LibvirtSettings settings, LibvirtApi libvirt, LibvirtFiles files, Workspace workspace, TimeProvider time)
{
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan ShareTimeout = TimeSpan.FromSeconds(30);
    private static readonly DeviceThread Shares = new("rehearsal");

    private readonly RehearsalVirsh _virsh = new(settings, libvirt, files, workspace);
    private readonly string _name = RehearsalCopy.NameOn(settings.Node);
    private readonly Guid _uuid = RehearsalCopy.UuidOn(settings.Node);

    public async Task<RehearsalOutcome> RunAsync(VmDefinition guest, CopyBoot? boot)
    {
        var bundle = guest.Driver is { IsFollowed: true } driver ? DomainBundle.Decode(driver) : null;
        if (bundle is null && DomainXml.Refusal(guest) is { } refusal)
            return RehearsalOutcome.Failure(refusal.TrimEnd('.'));
        var domain = bundle?.Effective() ?? DomainElements.Parse(DomainXml.Of(guest, default, settings));
        workspace.AdmitOtherUsers();
        var copy = new CopyDomain(domain, settings.Node, workspace.Root);
        if (boot is not null)
            copy.AddScreen();

        // Huge pages are set aside, and the host's check has counted them.
        workspace.ClaimMemory(domain.Elements("memoryBacking").Elements("hugepages").Any() ? 0 : guest.MemoryMib);
        workspace.OnUndo(DestroyScript());
        await AttachDisksAsync(domain, copy.Xml, boot).ConfigureAwait(false);
        await Shares.RunAsync(CopyFirmwareState, ShareTimeout, time, workspace.Ended).ConfigureAwait(false);

        var outcome = await CreateAsync(copy.Xml, guest).ConfigureAwait(false);
        if (boot is not null && outcome.Start is { } start)
        {
            var watch = new BootWatch(new PausedDomain(_name, _uuid, _virsh, files, ProcessId), workspace, time);
            outcome = await watch.RunAsync(boot).ConfigureAwait(false) with { Start = start };
        }

        return outcome.Without(copy.Omitted);

        bool CopyFirmwareState()
        {
            new FirmwareState(files, domain).CopyTo(copy.Xml, bundle?.State ?? []);
            return true;
        }
    }

    // libvirt removes a domain's private directory itself, except after a power cut.
    private string DestroyScript() => $"""
        while grep -qs '<uuid>{_uuid}</uuid>' {_virsh.InShellPaths(files.Status(_name))}; do
            {_virsh.InShell} destroy {_uuid} || sleep 1
        done
        rm -rf {_virsh.InShellPaths(files.Tpm($"{_uuid}"), files.Nvram(_name), files.Varstore(_name))}
        rm -rf {_virsh.InShellPaths(files.Data)}/domain-*-{RehearsalCopy.NamePrefix}*
        rm -f {_virsh.InShellPaths(files.Logs(_name))}
        """;

    private async Task AttachDisksAsync(XElement guest, XElement copy, CopyBoot? boot)
    {
        var images = new ScratchImages(workspace, _virsh);
        var port = boot?.Tunnel().Offer(boot.Disks, ProcessId);
        foreach (var real in CopyDomain.WritableDisks(guest))
        {
            var target = real.Get("target", "dev")!;
            var disk = copy.Devices("disk").Single(each => each.Get("target", "dev") == target);
            long? size = boot is not null && boot.Disks.Sizes.TryGetValue(target, out var bytes) ? bytes : null;
            var isEncrypted = size is not null && ScratchImages.IsEncrypted(real);
            disk.Add(
                await images.CreateAsync("source", target, size ?? RehearsalCopy.EmptyDiskBytes, isEncrypted)
                    .ConfigureAwait(false),
                size is null ? new XElement("backingStore") : Exported(target, port!.Value));
        }
    }

    private static XElement Exported(string target, int port)
    {
        var source = CopyDomain.Element("source", "protocol", "nbd", "name", target);
        source.Add(CopyDomain.Element("host", "name", "127.0.0.1", "port", $"{port}"));
        var store = CopyDomain.Element("backingStore", "type", "network");
        store.Add(CopyDomain.Element("format", "type", "raw"), source, new XElement("backingStore"));
        return store;
    }

    private async Task<RehearsalOutcome> CreateAsync(XElement copy, VmDefinition guest)
    {
        var began = time.GetTimestamp();
        var creating = new SlowCalls(libvirt, settings.Timeouts, time)
            .RunAsync(RunVirshAsync, guest.StartLimit(), CancellationToken.None);
        _ = SuperviseAsync();
        var answer = await creating.ConfigureAwait(false);
        return answer switch
        {
            { Problem: null } => new(RehearsalVerdict.Passed) { Start = time.GetElapsedTime(began) },
            { IsOverdue: true } => RehearsalOutcome.Failure($"it {StartErrors.Overdue(guest.Id, guest.StartLimit())}"),
            // The guest itself would not need the scratch directory.
            _ when !answer.IsAnswered || answer.Problem.Contains(workspace.Root, StringComparison.Ordinal) =>
                RehearsalOutcome.Skipped(answer.Problem),
            _ => RehearsalOutcome.Failure(answer.Problem),
        };

        async Task<LibvirtAnswer> RunVirshAsync(TimeSpan limit, CancellationToken stop) => await _virsh.Raw
            .RunAsync(copy.Text(), limit, stop, ["create", "/dev/stdin", "--paused"]).ConfigureAwait(false);
    }

    // Only a signal interrupts a start, and it frees the memory even if libvirt hangs.
    private async Task SuperviseAsync()
    {
        WatchedProcess? qemu = null;
        while (qemu is null && !await workspace.Removed.IsCompletedWithinAsync(Poll, time).ConfigureAwait(false))
            qemu = ProcessId() is { } id ? WatchedProcess.Open(id) : null;
        if (qemu is not null)
            workspace.Supervise(qemu);
    }

    private int? ProcessId()
    {
        var text = HintFile.Read(files.Local(Path.ChangeExtension(files.Status(_name), "pid")));
        return int.TryParse(text, CultureInfo.InvariantCulture, out var id)
            && HostInventory.CommandLineOf(id).Uuid == _uuid ? id : null;
    }
}
