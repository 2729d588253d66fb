using System.Collections.Immutable;
using Akka.Actor;
using AkkaHa.Core.Model;
using AkkaHa.Core.Node;
using AkkaHa.Devices.Hypervisors;

namespace AkkaHa.Cluster.Lrm;

/// <summary>The scan for guests that are already running, which precedes the LRM's first report.</summary>
internal sealed class SurvivorScan(LrmContext lrm, Action<ImmutableList<Survivor>> onDone)
{
    /// <summary>No start of an earlier LRM is in progress any more.</summary>
    public sealed record HostSettled;

    public sealed record Listed(IReadOnlyList<RunningGuest> Guests);

    public sealed record StageRead(Survivor Survivor);

    public sealed record KillEnded(Survivor Survivor, bool IsGone);

    public sealed record Failed(string Why);

    private readonly HashSet<Survivor> _killing = new(ReferenceEqualityComparer.Instance);
    private ImmutableList<Survivor> _survivors = [];
    private ILiveMigration? _migration;
    private int _unsettled;

    public void AwaitHost() => lrm.VmHost.SettleAsync()
        .PipeTo(lrm.Actor.Self, lrm.Actor.Self, () => new HostSettled(), cause => new Failed(cause.Message));

    public void List() => Await(lrm.VmHost.ListAsync(lrm.Stopped), guests => new Listed(guests));

    public void OnListed(IReadOnlyList<RunningGuest> guests)
    {
        _unsettled = guests.Count;
        if (_unsettled == 0)
            onDone(_survivors);
        _migration = (lrm.VmHost as IMigrationHost)?.Migration;
        foreach (var guest in guests)
            Settle(new Survivor(guest, _migration is null ? MigrationStage.None : null));
    }

    // The result or the timeout, whichever is first. After a timeout the kill continues, and a later scan finds out.
    public void OnKillEnded(KillEnded kill)
    {
        if (!_killing.Remove(kill.Survivor))
            return;
        lrm.Timers.Cancel(kill.Survivor);
        Settle(kill.Survivor with { IsGone = kill.IsGone });
    }

    public void OnFailed(Failed failed) => throw new InvalidOperationException(
        $"{lrm.Node.Self}: running guests could not be listed ({failed.Why}); "
        + "the node sends no report until that succeeds.");

    public void Settle(Survivor survivor)
    {
        switch (survivor.Next)
        {
            case SurvivorStep.Kill:
                _killing.Add(survivor);
                lrm.Timers.StartSingleTimer(survivor, new KillEnded(survivor, IsGone: false), Survivor.KillTimeout);
                Await(
                    lrm.VmHost.KillAsync(survivor.Guest.Id!.Value, lrm.Stopped),
                    outcome => new KillEnded(survivor, outcome.IsGone));
                break;
            case SurvivorStep.AskStage:
                Await(
                    _migration!.MigrationAsync(survivor.Guest.Id!.Value, lrm.Stopped),
                    outcome => new StageRead(survivor with { Stage = outcome.Stage }));
                break;
            case SurvivorStep.CancelMigration:
                Await(
                    _migration!.CancelMigrationAsync(survivor.Guest.Id!.Value, lrm.Stopped),
                    outcome => new StageRead(survivor with { Stage = outcome.Stage, IsCancelled = true }));
                break;
            case SurvivorStep.None:
                _survivors = _survivors.Add(survivor);
                if (--_unsettled == 0)
                    onDone(_survivors);
                break;
            default:
                throw new InvariantViolation($"the LRM does not know the step {survivor.Next}");
        }
    }

    private void Await<T>(Task<T> work, Func<T, object> done) => lrm.Await(work, done, why => new Failed(why));
}
