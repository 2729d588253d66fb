using System.Collections.Immutable;
using System.Globalization;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Drills;
using AkkaHa.Devices.Host.Guard;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Host.Rehearsals;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Storage;

namespace AkkaHa.Devices.Drivers.Proxmox.Copies;

/// <summary>
/// Both sides of a rehearsal under Proxmox. The copy is a QEMU process with no number and no configuration, so no
/// backup job, replication or tool of Proxmox can find it.
/// </summary>
internal sealed class ProxmoxRehearsals(
    NodeName node, ProxmoxCluster cluster, ProxmoxReadiness readiness, IReadOnlyList<StorageDefinition> storages)
{
    private const string NoContainers = "a container cannot be started without running";

    // That of OVMF_VARS_4M.fd.
    private const long FlashBytes = 540672;

    private static readonly TimeSpan ShowTimeout = TimeSpan.FromMinutes(1);

    public async Task<LocalExport> ExportAsync(ResourceId id, Workspace workspace, Task<AgentAnswer> agent)
    {
        var view = await cluster.ReadAsync().ConfigureAwait(false);
        if (id.Kind == ResourceKind.Ct || view.Local(id) is not { } config)
            throw new IOException(id.Kind == ResourceKind.Ct ? NoContainers : $"its configuration is not on {node}");
        var snapshots = new GuestSummary(config, view).Volumes.ConvertAll(volume => new RbdSnapshot(volume, storages));
        snapshots.ForEach(snapshot => workspace.OnUndo(snapshot.Removal));
        await Task.WhenAll(snapshots.Select(snapshot => snapshot.CreateAsync(workspace))).ConfigureAwait(false);
        var hasAgent = await agent.ConfigureAwait(false) == AgentAnswer.Answers;
        return new(null, ImmutableSortedDictionary<string, long>.Empty, hasAgent);
    }

    public async Task<RehearsalOutcome> RunCopyAsync(VmDefinition guest, Workspace workspace, CopyBoot? boot)
    {
        var view = await cluster.ReadAsync().ConfigureAwait(false);
        // Proxmox being down is the node's problem, and not a failure of each guest.
        if (!view.IsQuorate)
            return RehearsalOutcome.Skipped(ProxmoxReadiness.NoQuorum);
        if (await readiness.ProblemAsync(guest.Id, view, workspace.Ended).ConfigureAwait(false) is { } problem)
            return RehearsalOutcome.Failure(problem);
        if (guest.Id.Kind == ResourceKind.Ct)
            return RehearsalOutcome.Skipped(NoContainers);

        var config = view.Guests[guest.Id];
        var shown = await ShowAsync(config, view, workspace).ConfigureAwait(false);
        var copy = new CopyCommand(shown, config, node, workspace.Root);
        workspace.ClaimMemory(guest.MemoryMib);
        var processes = GuardFiles.Quoted($"(-pidfile |--pid file=).*/{workspace.Name}/");
        workspace.OnUndo($"while pkill -KILL -f -- {processes}; do sleep 0.1; done");
        var views = boot is null ? [] : new GuestSummary(config, view).Volumes
            .ToDictionary(volume => volume.Key, volume => new RbdSnapshot(volume, storages).Path);
        foreach (var drive in copy.Drives)
            await CreateImageAsync(drive, views.GetValueOrDefault(drive.Key), workspace).ConfigureAwait(false);
        if (config.Keys.TryGetValue("tpmstate0", out var tpm))
            await StartTpmAsync(copy, tpm, views.GetValueOrDefault("tpmstate0"), workspace).ConfigureAwait(false);

        var outcome = await StartAsync(copy, guest, workspace, boot).ConfigureAwait(false);
        if (outcome is { Verdict: RehearsalVerdict.Failed, HasRun: true } && views.Count > 1)
            outcome = outcome.WithRemark("its disks were snapshotted one by one");
        return outcome.Without(copy.Omitted);
    }

    private static Task CreateImageAsync(CopyDrive drive, string? view, Workspace workspace)
    {
        var emptyBytes = drive.Key == "efidisk0" ? FlashBytes : RehearsalCopy.EmptyDiskBytes;
        string[] backing = view is null ? [] : ["-b", view, "-F", "raw"];
        string[] size = (drive.Bytes ?? (view is null ? emptyBytes : null)) is { } bytes ? [$"{bytes}"] : [];
        var file = workspace.NewFile(Path.GetFileName(drive.File));
        return workspace.RequireAsync("qemu-img", ["create", "-f", "qcow2", .. backing, file, .. size]);
    }

    private static async Task StartTpmAsync(CopyCommand copy, string setting, string? view, Workspace workspace)
    {
        var state = workspace.NewFile("tpmstate");
        if (view is not null)
            await workspace.RequireAsync("qemu-img", ["convert", "-f", "raw", view, state]).ConfigureAwait(false);
        string[] version = ProxmoxValue.Parse(setting).Option("version") == "v2.0" ? ["--tpm2"] : [];
        string[] arguments =
        [
            "socket", "--tpmstate", $"backend-uri=file://{state},mode=0600", "--terminate", "--daemon",
            "--ctrl", $"type=unixio,path={copy.TpmSocket},mode=0600", "--pid", $"file={state}.pid", .. version,
        ];
        await workspace.RequireAsync("swtpm", arguments).ConfigureAwait(false);
    }

    // Only the guest's node can run it, and there it activates no volume while the guest runs.
    private async Task<ImmutableList<string>> ShowAsync(ProxmoxConfig config, ProxmoxView view, Workspace workspace)
    {
        if (!view.Online.ContainsKey(config.Node))
            throw new IOException($"{config.Node} is not in corosync");
        var show = ProxmoxSsh.Command(
            cluster.Host, view, config.Node, $"qm showcmd {ProxmoxHost.Vmid(config.Id)}", ShowTimeout);
        var result = await workspace.RunAsync(show, workspace.Ended).ConfigureAwait(false);
        return result.Succeeded
            ? ShellWords.Split(result.Output.TrimEnd().Split('\n')[^1])
            : throw new IOException($"'qm showcmd' failed on {config.Node}: {result.LastWords}");
    }

    private async Task<RehearsalOutcome> StartAsync(
        CopyCommand copy, VmDefinition guest, Workspace workspace, CopyBoot? boot)
    {
        var command = new ToolCommand(copy.Program, copy.Arguments, guest.StartLimit());
        var result = await workspace.RunAsync(command, workspace.Ended).ConfigureAwait(false);
        if (result.TimedOut)
            return RehearsalOutcome.Failure($"it {StartErrors.Overdue(guest.Id, command.Timeout)}");
        if (!result.Succeeded)
        {
            // The guest itself would not need the scratch directory.
            var error = $"QEMU {result.Exit}: {result.Error.ReplaceLineEndings(" ").Trim()}";
            var isOwnFault = error.Contains(workspace.Root, StringComparison.Ordinal);
            return isOwnFault ? RehearsalOutcome.Skipped(error) : RehearsalOutcome.Failure(error);
        }

        var pid = await File.ReadAllTextAsync(copy.PidFile, workspace.Ended).ConfigureAwait(false);
        if (WatchedProcess.Open(int.Parse(pid, CultureInfo.InvariantCulture)) is not { } qemu)
            return RehearsalOutcome.Failure("the copy exited right after its start");
        workspace.Supervise(qemu);
        var watch = new BootWatch(new PausedQemu(copy, qemu, workspace, cluster.Time), workspace, cluster.Time);
        var outcome = boot is null ? new(RehearsalVerdict.Passed) : await watch.RunAsync(boot).ConfigureAwait(false);
        return outcome with { Start = result.Elapsed };
    }
}
