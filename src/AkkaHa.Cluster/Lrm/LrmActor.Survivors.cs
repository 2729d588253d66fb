using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Node;
using AkkaHa.Devices.Hypervisors;

namespace AkkaHa.Cluster.Lrm;

/// <content>The scan for guests that are already running, which precedes the first report.</content>
internal sealed partial class LrmActor
{
    private ImmutableList<Survivor> _survivors = [];
    private int _unsettled;

    private void FindSurvivors(IReadOnlyList<RunningGuest> guests)
    {
        _unsettled = guests.Count;
        if (_unsettled == 0)
            Begin();
        var migration = (_node.VmHost as IMigrationHost)?.Migration;
        foreach (var guest in guests)
            Settle(new Survivor(guest, migration is null ? MigrationStage.None : null), migration);
    }

    private void Settle(Survivor survivor, ILiveMigration? migration)
    {
        switch (survivor.Next)
        {
            case SurvivorStep.Kill:
                Kill(survivor, migration);
                break;
            case SurvivorStep.AskStage:
                Then(
                    migration!.MigrationAsync(survivor.Guest.Id!.Value, _stopped.Token),
                    outcome => Settle(survivor with { Stage = outcome.Stage }, migration),
                    Fail);
                break;
            case SurvivorStep.CancelMigration:
                Then(
                    migration!.CancelMigrationAsync(survivor.Guest.Id!.Value, _stopped.Token),
                    outcome => Settle(survivor with { Stage = outcome.Stage, IsCancelled = true }, migration),
                    Fail);
                break;
            case SurvivorStep.None:
                _survivors = _survivors.Add(survivor);
                if (--_unsettled == 0)
                    Begin();
                break;
            default:
                throw new InvariantViolation($"the LRM does not know the step {survivor.Next}");
        }
    }

    // Waits for the result or the timeout. After a timeout the kill continues, and a later scan finds its result.
    private void Kill(Survivor survivor, ILiveMigration? migration)
    {
        var isOpen = true;
        void GoOn(bool isGone)
        {
            if (!isOpen)
                return;
            isOpen = false;
            Timers.Cancel(survivor);
            Settle(survivor with { IsGone = isGone }, migration);
        }

        Timers.StartSingleTimer(survivor, new Step(() => GoOn(isGone: false)), Survivor.KillTimeout);
        Then(_node.VmHost.KillAsync(survivor.Guest.Id!.Value, _stopped.Token), outcome => GoOn(outcome.IsGone), Fail);
    }

    private void Fail(string why) => throw new InvalidOperationException(
        $"{_node.Self}: running guests could not be listed ({why}); the node sends no report until that succeeds.");
}
