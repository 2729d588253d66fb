using System.Collections.Concurrent;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Drills;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Host.Qemu;
using AkkaHa.Devices.Host.Rehearsals;
using AkkaHa.Devices.Host.Standby;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Inventory.Qmp;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Qemu;

/// <summary>Runs guests with QEMU and migrates them live.</summary>
internal sealed class QemuHypervisor(QemuSettings settings, IToolRunner tools, TimeProvider time)
    : QmpHypervisor(new QemuProgram(settings, tools), settings.RunDirectory, settings.Timeouts, time, settings.Cgroup),
        IHypervisor, ILiveMigration, IRehearsalDriver, IDriverReports, IGuestPorts
{
    private readonly QemuMigration _migration = new(settings, time);
    private readonly QemuRehearsal _rehearsal = new(settings, tools);
    private readonly QemuCheck _check = new(settings, tools, time);
    private readonly ConcurrentDictionary<ResourceId, bool> _isInDoubt = [];

    public IStartTrial Trial { get; } = new QemuTrial(settings, tools);

    public bool IsInDoubt(ResourceId id) => _isInDoubt.GetValueOrDefault(id);

    public async Task<IReadOnlyDictionary<ResourceId, string>> CheckAsync(
        IReadOnlyList<VmDefinition> guests, CancellationToken cancellationToken = default)
    {
        Dictionary<ResourceId, string> found = [];
        foreach (var guest in guests)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var (missing, doubts) = Refusal(guest) is { } refusal
                ? ([refusal.TrimEnd('.')], [])
                : await _check.ProblemsAsync(guest).ConfigureAwait(false);
            _isInDoubt[guest.Id] = missing.Count == 0 && doubts.Count > 0;
            if (missing.Count + doubts.Count > 0)
                found[guest.Id] = string.Join("; ", missing.Concat(doubts));
        }

        return found;
    }

    public IEnumerable<GuestPort> PortsAmong(IReadOnlySet<string> names, IReadOnlyList<ResourceDefinition> guests) =>
        guests.SelectMany(guest => Find(guest.Id) is { } running ? QemuPorts.Of(guest, running.Process.Id) : [])
            .Where(port => names.Contains(port.Name));

    public Task<RehearsalOutcome> RunCopyAsync(VmDefinition guest, Workspace workspace, CopyBoot? boot) =>
        _rehearsal.RunAsync(guest, workspace);

    public async Task<IncomingOutcome> PrepareIncomingAsync(
        VmDefinition definition, Token token, string listen, CancellationToken cancellationToken = default)
    {
        // Its writes are in a temporary file on the source, so it would continue here on a disk that lacks them.
        if (definition.Disks.FirstOrDefault(disk => DeviceOptions.Value(disk.Options, "snapshot") == "on") is { } temporary)
            return new IncomingOutcome(new StartOutcome(
                StartVerdict.Failed,
                $"{definition.Id} cannot be live-migrated: its writes to {temporary.Path} are stored only on "
                + "its node. Relocate it."));
        var spawned = await SpawnAsync(definition, token, isIncoming: true, cancellationToken).ConfigureAwait(false);
        if (spawned.Verdict != StartVerdict.Started || Find(definition.Id) is not { } guest)
            return new IncomingOutcome(spawned);
        try
        {
            await File.WriteAllTextAsync(guest.Files.Arrival, "", cancellationToken).ConfigureAwait(false);
            var address = await _migration.ListenAsync(guest, listen, cancellationToken).ConfigureAwait(false);
            return new IncomingOutcome(spawned, IncomingAddress.Of(address, definition));
        }
        catch (OperationCanceledException)
        {
            await KillAsync(definition.Id, CancellationToken.None).ConfigureAwait(false);
            throw;
        }
        catch (Exception e) when (e is QmpException or IOException or UnauthorizedAccessException)
        {
            var killed = await KillAsync(definition.Id, CancellationToken.None).ConfigureAwait(false);
            return new IncomingOutcome(new StartOutcome(
                StartVerdict.Failed,
                $"{definition.Id} cannot be received on {listen}: {e.Message} {killed.Detail}",
                killed.IsGone ? null : spawned.Guest));
        }
    }

    public Task<MigrationOutcome> CopyToSwitchOverAsync(
        ResourceId id, string address, MigrationLimits limits, Action<MigrationProgress> onProgress,
        CancellationToken cancellationToken = default) =>
        WithAsync(id, guest => limits.Disks is { } disks && OtherDisks(guest, disks) is { } own
            ? Task.FromResult(new MigrationOutcome(
                MigrationStage.Failed,
                $"{id} was not migrated: its current disks ({own}) differ from those in the state log, "
                + $"for example after a restore. It keeps running here. Update them with 'akkaha set {id} --disk', "
                + $"then restart it on another node: akkaha relocate {id} NODE"))
            : _migration.CopyAsync(guest, id, address, limits, onProgress, cancellationToken));

    public Task<MigrationOutcome> CompleteAsync(ResourceId id, CancellationToken cancellationToken = default) =>
        WithAsync(id, guest => _migration.CompleteAsync(guest, id, cancellationToken));

    public Task<MigrationOutcome> CancelMigrationAsync(ResourceId id, CancellationToken cancellationToken = default) =>
        WithAsync(id, guest => _migration.AbortAsync(guest, id, "it was cancelled"));

    public Task<MigrationOutcome> MigrationAsync(ResourceId id, CancellationToken cancellationToken = default) =>
        WithAsync(id, guest => _migration.StageAsync(guest, id, cancellationToken));

    // A guest that arrived by migration has migration events enabled already.
    private protected override Task BeforeRunAsync(LiveGuest guest, CancellationToken cancellationToken) =>
        File.Exists(guest.Files.Arrival)
            ? _migration.SettleAsync(guest, cancellationToken)
            : _migration.WatchAsync(guest, cancellationToken);

    // QEMU does not send disk names: the guest would continue on whatever the destination has opened.
    private static string? OtherDisks(LiveGuest guest, IReadOnlyList<DiskDefinition> opened)
    {
        var commandLine = HostInventory.CommandLineOf(guest.Process.Id);
        var own = commandLine.WrittenDisks.ToList();
        var hasSameDisks = opened.SelectMany(disk => DiskUse.Of(disk with { Storage = "" }))
            .All(use => use.Identity.IsBelow || own.Exists(use.Identity.ClashesWith));
        return hasSameDisks ? null : string.Join(", ", DiskUse.WrittenNames([.. commandLine.Arguments.Skip(1)]));
    }

    private Task<MigrationOutcome> WithAsync(ResourceId id, Func<LiveGuest, Task<MigrationOutcome>> work) =>
        Find(id) is { } guest
            ? work(guest)
            : Task.FromResult(new MigrationOutcome(MigrationStage.Unknown, $"{id} is not active on this node."));
}
