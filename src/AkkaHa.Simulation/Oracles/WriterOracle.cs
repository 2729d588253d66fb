using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Simulation.Devices;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Oracles;

/// <summary>
/// S1, one VM, one writer, and one disk, one VM: a guest that was let run counts as a writer until its process is gone, frozen or not; and one that was migrated writes
/// only to disks that nobody else has written to since. S3: what the log holds for proven dead is dead. S6: no machine runs more than fits.
/// </summary>
internal sealed class WriterOracle(OracleBoard board, SimulatedWorld world)
{
    private static readonly TimeSpan _untilSeen = TimeSpan.FromSeconds(20);

    // Copies that have arrived from a source that ran on afterwards.
    private readonly HashSet<Guest> _outdated = [];

    public void Runs(Machine machine, Guest guest)
    {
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
            board.Violated("S1", $"{guest.Id} goes on on {machine.Name} from a moment that its disks have left behind: its source ran on after it had arrived.");
        if (world.Settings.Arbiters.Contains(machine.Name))
            board.Violated("S6", $"{guest.Id} runs on {machine.Name}, which is an arbiter.");
        if (!board.Log.MayRunOn(guest.Id, machine.Name))
            board.Violated("S6", $"{guest.Id} runs on {machine.Name}, which is none of the nodes that it is restricted to.");
        // The kernel is already releasing the memory of a guest that was killed.
        var memory = machine.Guests.Values.Where(g => !IsUnseen(g) && !g.IsExiting).Sum(g => g.Definition.MemoryMib);
        var offered = world.Settings.MemoryOf.GetValueOrDefault(machine.Name, world.Settings.MemoryMib);
        if (memory > offered && !IsUnseen(guest))
        {
            board.Violated("S6", FormattableString.Invariant(
                $"{machine.Name} has {offered} MiB for guests, and those on it have {memory} MiB since {guest.Id} runs there."));
        }
    }

    public void Proven(Proof proof)
    {
        board.Checked();
        var machine = world.Machine(proof.Boot.Node);
        world.Trace.Add("log", $"{proof.Boot} is proven dead by {proof.By} ({proof.Kind})");
        // A boot without guests may be alive after the bound, as it has killed them, and after its own word that it has none.
        if (machine.IsOn && ((machine.Boot == proof.Boot && proof.Kind is not (ProofKind.Bound or ProofKind.EmptyBoot)) || machine.Guests.Values.Any(g => g.Boot == proof.Boot && g.State == RunState.Running)))
        {
            board.Violated("S3", $"{proof.Boot} is proven dead by {proof.By} ({proof.Kind}), but that boot is alive and runs "
                + (machine.Guests.Count == 0 ? "nothing." : string.Join(", ", machine.Guests.Keys) + "."));
        }
    }

    // HA cannot leave room for what a person has just put there: a node looks for such guests every 10 s, and tells the CRM, which may have placed another one meanwhile.
    private bool IsUnseen(Guest guest) => guest.Token == Token.None && world.Elapsed - guest.SpawnedAt < _untilSeen;

    // One disk, one guest, under whatever name each was given it.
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
                    board.Violated("S1", $"{guest.Id} runs on {machine.Name} with the disk {string.Join(", ", disks)}, which {writer.Id} on {other.Name} still writes.");
            }
        }
    }

    private static HashSet<string> DisksOf(Guest guest) => [.. guest.Disks];
}
