using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors;

namespace AkkaHa.Simulation.Devices;

/// <summary>A guest's process on a simulated machine. It outlives the daemon that started it, not the machine's boot.</summary>
internal sealed class Guest(VmDefinition definition, Token token, Boot boot, int processId, TimeSpan spawnedAt)
{
    /// <summary>The boot that it was spawned in, as its daemon called it then.</summary>
    public Boot Boot => boot;

    public ResourceId Id => definition.Id;

    public VmDefinition Definition => definition;

    public Token Token { get; set; } = token;

    public int ProcessId => processId;

    public TimeSpan SpawnedAt => spawnedAt;

    public RunState State { get; set; } = RunState.Prelaunch;

    /// <summary>Whether all that the node kept of it is lost: it lives, and nobody there knows before the hypervisor is asked for it.</summary>
    public bool IsForgotten { get; set; }

    /// <summary>The disks that it writes: its own, and what somebody has attached by hand.</summary>
    public IEnumerable<string> Disks => definition.Disks.Concat(Attached).Select(disk => SharedDisks.Behind(disk.Path));

    /// <summary>A copy that is moved by hand shares this list with its source.</summary>
    public List<VmDisk> Attached { get; set; } = [];

    /// <summary>The paths of the disks whose storage refuses this process.</summary>
    public HashSet<string> BlockedDisks { get; } = [];

    /// <summary>Whether it runs, and is not fenced from all of its disks.</summary>
    public bool CanWrite => State == RunState.Running
        && (BlockedDisks.Count == 0 || !definition.Disks.Concat(Attached).All(disk => BlockedDisks.Contains(disk.Path)));

    /// <summary>Whether somebody has paused it, for no migration.</summary>
    public bool IsSuspended { get; set; }

    /// <summary>Where its migration away stands.</summary>
    public MigrationStage Stage { get; set; }

    /// <summary>Where it is being sent.</summary>
    public string? SendsTo { get; set; }

    public bool IsHandingOver { get; set; }

    /// <summary>Whether the target of its migration gets no <see cref="SourceLeft"/>, as from an older source.</summary>
    public bool IsHandOverUntold { get; set; }

    /// <summary>Whether libvirt keeps it paused since the client of a migration by hand has died: the destination may run.</summary>
    public bool IsLeftPaused { get; set; }

    /// <summary>Whether it changes its memory as fast as a migration copies it.</summary>
    public bool IsCopyHeldUp { get; set; }

    /// <summary>The downtime that a migration must allow before it converges; null for an ordinary guest.</summary>
    public TimeSpan? NeededDowntime { get; set; }

    /// <summary>Whether it is only the source of a migration, and may run on the other host.</summary>
    public bool HasLeft => IsLeftPaused || (State, Stage) is (RunState.Stopped, MigrationStage.Completed);

    /// <summary>Whether it got a signal to end that has not taken effect yet.</summary>
    public bool IsKilled { get; set; }

    /// <summary>Whether it was killed and executes nothing, while the kernel releases its memory.</summary>
    public bool IsExiting { get; set; }
}
