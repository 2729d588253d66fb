using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Devices.Hypervisors;

namespace AkkaHa.Simulation.Devices;

/// <summary>
/// A guest's process on a simulated machine. It outlives the daemon that started it, but not the boot.
/// </summary>
internal sealed class Guest(VmDefinition definition, Token token, Boot boot, int processId, TimeSpan spawnedAt)
{
    /// <summary>The boot in which it was spawned.</summary>
    public Boot Boot => boot;

    public ResourceId Id => definition.Id;

    public VmDefinition Definition => definition;

    public Token Token { get; set; } = token;

    public int ProcessId => processId;

    public TimeSpan SpawnedAt => spawnedAt;

    public RunState State { get; set; } = RunState.Prelaunch;

    /// <summary>Whether the node has no record of it, so that only a search through the hypervisor finds it.</summary>
    public bool IsForgotten { get; set; }

    /// <summary>The disks that it writes, including those attached manually.</summary>
    public IEnumerable<string> Disks => definition.Disks.Concat(Attached).Select(disk => SharedDisks.Resolve(disk.Path));

    /// <summary>The copy of the storage on which it has opened its disks; null until it has run.</summary>
    public StorageContent? Content { get; set; }

    /// <summary>The target of a manual migration shares this list with its source.</summary>
    public List<VmDisk> Attached { get; set; } = [];

    /// <summary>Whether it can borrow shared disks. All disks of the replicated container are in its local copy.</summary>
    public bool CanBorrow => Id.Kind == ResourceKind.Vm;

    /// <summary>Whether no CRM can know of <see cref="Attached"/> yet, so the oracles ignore it.</summary>
    public bool AreAttachedUnreported { get; set; }

    /// <summary>The paths of the disks whose storage refuses this process.</summary>
    public HashSet<string> BlockedDisks { get; } = [];

    /// <summary>Whether the files that this process holds open have stopped working.</summary>
    public bool HasStaleHandles { get; set; }

    /// <summary>Whether its process is frozen. <see cref="State"/> is what it will be in after a release.</summary>
    public bool IsHeld { get; set; }

    public bool Executes => State == RunState.Running && !IsHeld;

    /// <summary>Whether it runs, and is not cut off from all of its disks.</summary>
    public bool CanWrite => Executes && !HasStaleHandles
        && (BlockedDisks.Count == 0 || !definition.Disks.Concat(Attached).All(disk => BlockedDisks.Contains(disk.Path)));

    /// <summary>What has paused it outside any migration.</summary>
    public Standstill Pause { get; set; }

    public GuestOperation? Operation { get; set; }

    public MigrationStage Stage { get; set; }

    /// <summary>The target of that migration, as <c>node:pid</c>.</summary>
    public string? SendsTo { get; set; }

    public bool IsHandingOver { get; set; }

    /// <summary>
    /// Whether the migration's target gets no <see cref="SourceLeft"/>, as with an older source node.
    /// </summary>
    public bool OmitsSourceLeft { get; set; }

    /// <summary>
    /// Whether libvirt keeps it paused because the client of a manual migration died. The target may be running.
    /// </summary>
    public bool IsLeftPaused { get; set; }

    /// <summary>Whether it dirties its memory as fast as a migration copies it.</summary>
    public bool IsCopyStalled { get; set; }

    /// <summary>The downtime that a migration must allow before it converges; null for an ordinary guest.</summary>
    public TimeSpan? NeededDowntime { get; set; }

    /// <summary>
    /// Whether it is only the remaining source of a migration, so the guest may run on the other host.
    /// </summary>
    public bool MayHaveMigrated => IsLeftPaused || (State, Stage) is (RunState.Stopped, MigrationStage.Completed);

    /// <summary>Whether a kill signal is pending.</summary>
    public bool IsKilled { get; set; }

    /// <summary>Whether it was killed and executes nothing, while the kernel releases its memory.</summary>
    public bool IsExiting { get; set; }
}
