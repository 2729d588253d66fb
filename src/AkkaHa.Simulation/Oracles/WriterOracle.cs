using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Moves;
using AkkaHa.Simulation.Devices;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Oracles;

/// <summary>
/// S1: a guest has one writer, and a disk has one guest. A running guest counts as a writer even while its host is
/// suspended. A migrated guest resumes only if its disks were not written after its memory was copied. S3: a boot that
/// is proven dead is dead. S6: no machine runs more than fits, apart from starts in place.
/// </summary>
internal sealed class WriterOracle(OracleBoard board, SimulatedWorld world)
{
    private static readonly TimeSpan _discoveryTime = TimeSpan.FromSeconds(20);

    // Migration targets whose source resumed after they had arrived.
    private readonly HashSet<Guest> _outdated = [];

    private readonly Dictionary<ResourceId, NodeName> _lastNodes = [];

    // The log learns of a manual move only by an adoption, and the guest may be down again before that.
    private readonly Dictionary<ResourceId, NodeName> _leftByHand = [];
    private readonly HashSet<(ResourceId Id, NodeName Node)> _inPlaceWithoutRoom = [];

    /// <summary>Without admission control, a guest starts on its last node even if that has no room.</summary>
    public void Placed(ResourceId id, NodeName node)
    {
        _inPlaceWithoutRoom.RemoveWhere(start => start.Id == id);
        var isBack = _leftByHand.Remove(id, out var left) && left == node;
        var isInPlace = isBack || (_lastNodes.TryGetValue(id, out var last) && last == node);
        _lastNodes[id] = node;
        var memory = board.State.Resources.Values
            .Where(each => each.Id == id || each.Owner?.Node == node || world.Machine(node).Guests.ContainsKey(each.Id))
            .Sum(each => world.Settings.UsedMemoryMib(each.Id, each.Definition.MemoryMib));
        var isExempt = !world.Settings.MeasuresMemory || board.State.Resources[id].Data.NeededMemoryMib is null;
        if (isInPlace && isExempt && !board.State.Options.AdmissionControl && memory > MemoryOf(node))
            _inPlaceWithoutRoom.Add((id, node));
    }

    /// <summary>An operator who moves a stopped guest chooses the node on which it starts in place.</summary>
    public void Moved(MoveResource move)
    {
        if (board.State.Resources.GetValueOrDefault(move.Id) is { } guest && MoveRefusals.RunsNowhere(guest))
            _lastNodes[move.Id] = move.Target;
    }

    /// <summary>A restored log knows only where each guest ran until its backup.</summary>
    public void Rewind() => TakeLastNodesFromLog(board.State.Resources.Values);

    public void Runs(Machine machine, Guest guest)
    {
        if (guest.Token == Token.None && _lastNodes.TryGetValue(guest.Id, out var source))
            _leftByHand[guest.Id] = source;
        _lastNodes[guest.Id] = machine.Name;
        board.Checked();
        foreach (var other in world.Machines.Values)
        {
            if (other == machine || !other.Guests.TryGetValue(guest.Id, out var copy))
                continue;
            if (copy.State == RunState.Arrived)
                _outdated.Add(copy);
            if (copy.CanWrite)
            {
                board.Violated("S1", FormattableString.Invariant(
                    $"{guest.Id} runs on {machine.Name} (token {guest.Token}) while its copy on {other.Name} (token {copy.Token}) still runs."));
            }
        }

        CheckDisks(machine, guest);
        if (_outdated.Contains(guest))
            board.Violated("S1",
                $"{guest.Id} goes on on {machine.Name} from a moment that its disks have left behind: its source ran on after it had arrived.");
        if (world.Settings.Arbiters.Contains(machine.Name))
            board.Violated("S6", $"{guest.Id} runs on {machine.Name}, which is an arbiter.");
        if (!board.Log.MayRunOn(guest.Id, machine.Name))
            board.Violated("S6", $"{guest.Id} runs on {machine.Name}, which is none of the nodes that it is restricted to.");
        // The memory of a guest that was killed counts as free, however long the kernel takes to release it.
        var memory = machine.Guests.Values.Where(g => g is { IsExiting: false, IsKilled: false })
            .Where(g => !IsUndiscovered(g) && !_inPlaceWithoutRoom.Contains((g.Id, machine.Name)))
            .Sum(g => world.Settings.UsedMemoryMib(g.Id, g.Definition.MemoryMib));
        var offered = MemoryOf(machine.Name);
        if (memory > offered && !IsUndiscovered(guest))
        {
            board.Violated("S6", FormattableString.Invariant(
                $"{machine.Name} has {offered} MiB for guests, and those on it have {memory} MiB since {guest.Id} runs there."));
        }
    }

    public void Proven(Proof proof)
    {
        board.Checked();
        var machine = world.Machine(proof.Boot.Node);
        // A host that dies just after a manual migration onto it has told nobody that the guest ran there.
        TakeLastNodesFromLog(
            board.State.Resources.Values.Where(guest => _lastNodes.GetValueOrDefault(guest.Id) == machine.Name));
        world.Trace.Add("log", $"{proof.Boot} is proven dead by {proof.By} ({proof.Kind})");
        // A boot may outlive a proof by the bound or by its own report, provided that it runs no guests.
        var mustBeOver = proof.Kind is not (ProofKind.Bound or ProofKind.EmptyBoot);
        var runsGuests = machine.Guests.Values.Any(
            g => g.Boot == proof.Boot && g.Executes && !board.State.Nodes[machine.Name].Spares(g.Id));
        if (machine.IsOn && ((machine.Boot == proof.Boot && mustBeOver) || runsGuests))
        {
            board.Violated("S3", $"{proof.Boot} is proven dead by {proof.By} ({proof.Kind}), but that boot is alive and runs "
                + (machine.Guests.Count == 0 ? "nothing." : string.Join(", ", machine.Guests.Keys) + "."));
        }
    }

    private void TakeLastNodesFromLog(IEnumerable<ResourceRecord> guests)
    {
        foreach (var guest in guests)
        {
            if ((guest.Owner?.Node ?? guest.LastNode) is { } node)
                _lastNodes[guest.Id] = node;
        }
    }

    // HA cannot reserve room for a guest that was just started manually. A node scans for those every 10 s, and the CRM
    // may place another guest before it gets the report.
    private bool IsUndiscovered(Guest guest) => guest.Token == Token.None && world.Elapsed - guest.SpawnedAt < _discoveryTime;

    // A disk has one writer, under whatever name.
    private void CheckDisks(Machine machine, Guest guest)
    {
        var disks = DisksOf(guest);
        foreach (var other in world.Machines.Values)
        {
            if (other.Rescues(guest.Definition))
                board.Violated("S1", $"{guest.Id} runs on {machine.Name} while a rescue system on {other.Name} writes its disk.");
            foreach (var writer in other.Guests.Values)
            {
                if (writer.Id != guest.Id && writer.CanWrite && disks.Overlaps(DisksOf(writer)))
                    board.Violated("S1",
                        $"{guest.Id} runs on {machine.Name} with the disk {string.Join(", ", disks)}, which {writer.Id} on {other.Name} still writes.");
            }
        }
    }

    private static HashSet<string> DisksOf(Guest guest) => guest.AreAttachedUnreported
        ? [.. guest.Definition.Disks.Select(disk => SharedDisks.Resolve(disk.Path))]
        : [.. guest.Disks];

    private long MemoryOf(NodeName node) => world.Settings.MemoryOf.GetValueOrDefault(node, world.Settings.MemoryMib);
}
