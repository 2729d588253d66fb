using AkkaHa.Core.Decisions.Guard;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation.Devices;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Runs;

/// <summary>
/// Backup tools and scripts that use the hypervisor, and ask the start guard like the real ones. It checks that saved
/// memory is restored only to the disks that it was saved with (S1).
/// </summary>
internal sealed class RoutineWork(SimulatedWorld world, OperatorClient client)
{
    private const double ShareOfPlans = 0.4;
    private const double ShareResumed = 0.3;

    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan PermitTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Retry = TimeSpan.FromSeconds(5);

    private readonly Chance _chance = new(world.Settings.Seed, "routine work");

    public static RunPlan AddTo(RunPlan plan)
    {
        var chance = new Chance(plan.Seed, "routine steps");
        var hasWork = plan is { HasManualTools: true, StartsByCommand: false } && chance.Is(ShareOfPlans);
        var steps = Enumerable.Range(0, hasWork ? chance.Between(2, 6) : 0).Select(_ => new OperatorStep(
            Math.Round(15 + (plan.SafetySeconds * 0.6 * chance.NextDouble()), 3),
            Swarm.Node(chance.Between(1, plan.Nodes)),
            chance.Of(["back-up", "back-up-stopped", "snapshot", "save"]),
            $"{ResourceId.Vm(Run.FirstVm + chance.Between(1, plan.Vms))}"));
        return plan with { Operator = [.. plan.Operator, .. steps] };
    }

    public void BackUp(ResourceId id)
    {
        if (FindIdle(id) is not var (host, guest))
            return;
        Set(host, guest, new(OperationKind.Backup, "a backup"));
        world.Loop.After(Seconds(5, 40), () => Set(host, guest, null));
    }

    /// <summary>Pauses the guest while its memory is written.</summary>
    public void Snapshot(ResourceId id)
    {
        if (FindIdle(id) is not var (host, guest))
            return;
        (guest.State, guest.Pause) = (RunState.Paused, Standstill.PlatformTask);
        Set(host, guest, new(OperationKind.Snapshot, "a snapshot"));
        world.Loop.After(Seconds(1, 25), () => Resume(host, guest));
    }

    /// <summary>Saves the guest, and restores it later unless AkkaHa has let it go.</summary>
    public void Save(ResourceId id)
    {
        if (FindIdle(id) is not var (host, guest))
            return;
        host.Save(guest);
        world.Loop.After(Seconds(1, 45), () => Restore(host, guest));
    }

    /// <summary>
    /// Stops the guest through AkkaHa, and starts it paused. Its start is requested again before or after that copy is
    /// destroyed or resumed.
    /// </summary>
    public void BackUpStopped(NodeName through, ResourceId id)
    {
        if (FindIdle(id) is not var (host, guest))
            return;
        client.Submit(through, new SetRequested(id, RequestedState.Stopped));
        world.When(() => !HasCopy(id), StopTimeout, isStopped => world.Loop.After(Seconds(0, 3), () =>
        {
            if (isStopped)
                StartPaused(host, guest, Seconds(5, 40), _chance.Is(ShareResumed));
            world.Loop.After(Seconds(1, 45),
                () => client.Submit(through, new SetRequested(id, RequestedState.Started)));
        }));
    }

    public void StartPaused(Machine host, Guest stopped, TimeSpan lasts, bool resumes)
    {
        if (!CanAskGuard(host, stopped.Id) || HasCopy(stopped.Id))
            return;
        // The pending start, which the node reports before the guard asks.
        var copy = host.Spawn(stopped.Definition, Token.None);
        copy.State = RunState.Incoming;
        AskGuard(host, copy.Id, isPermitted =>
        {
            if (!isPermitted || !IsAlive(host, copy))
            {
                Destroy(host, copy);
                return;
            }

            (copy.State, copy.Pause) = (RunState.Prelaunch, Standstill.PlatformTask);
            Set(host, copy, new(OperationKind.PausedStart, "a backup"));
            world.Loop.After(lasts, () => (resumes ? (Action<Machine, Guest>)Resume : Destroy)(host, copy));
        });
    }

    private void Restore(Machine host, Guest saved)
    {
        bool IsHeld() => host.Daemon?.Driver.Saved.Find(saved.Id)?.ProcessId == saved.ProcessId;
        void RetryLater() => world.Loop.After(Retry, () => Restore(host, saved));

        // The guard's hook refuses saved memory that has another guest's disk, without asking the CRM.
        if (IsHeld() && saved.Attached.Count > 0)
        {
            RetryLater();
            return;
        }

        if (!IsHeld() || !CanAskGuard(host, saved.Id))
        {
            // The guard does not check a guest that AkkaHa leaves alone, so the script starts no second copy itself.
            if (IsHeld() && !IsGuarded(saved.Id) && !HasCopy(saved.Id) && host.Saved.ContainsKey(saved.Id))
                Load(host, saved);
            else if (IsHeld() || host.Saved.GetValueOrDefault(saved.Id) == saved)
                RetryLater();
            return;
        }

        AskGuard(host, saved.Id, isPermitted =>
        {
            if (!isPermitted || !IsHeld())
                RetryLater();
            else if (host.Saved.GetValueOrDefault(saved.Id) == saved)
                Load(host, saved);
            else
                world.Oracles.Violated("S1", $"{saved.Id} may be restored on {host.Name}, although it has run since.");
        });
    }

    private static void Load(Machine host, Guest saved)
    {
        var restored = host.Spawn(saved.Definition, saved.Token);
        restored.Attached = saved.Attached;
        Resume(host, restored);
    }

    private void AskGuard(Machine host, ResourceId id, Action<bool> then)
    {
        var (daemon, isAnswered) = (host.Daemon!, false);
        void Answer(bool isAccepted)
        {
            if (isAnswered)
                return;
            isAnswered = true;
            then(isAccepted && host.Daemon == daemon && CanAskGuard(host, id));
        }

        daemon.Ask(new PermitRequest(host.Boot, id, IsMigration: false), reply => Answer(reply is CommandAccepted));
        world.Loop.After(PermitTimeout, () => Answer(false));
    }

    private bool CanAskGuard(Machine host, ResourceId id) =>
        host is { IsPaused: false, Daemon: { IsSuspended: false, VmHost.IsGateOpen: true } } && IsGuarded(id);

    private bool IsGuarded(ResourceId id) =>
        world.Oracles.State.Resources.GetValueOrDefault(id) is { } guest
        && GuardedHosts.IsListed(world.Oracles.State, guest);

    private bool HasCopy(ResourceId id) => world.Machines.Values.Any(machine => machine.Guests.ContainsKey(id));

    // libvirt runs one job on a domain at a time.
    private (Machine Host, Guest Guest)? FindIdle(ResourceId id) =>
        world.Machines.Values.Where(machine => machine.Guests.ContainsKey(id)).ToList() is [{ IsPaused: false } host]
        && host.Guests[id] is
        { CanWrite: true, IsKilled: false, Operation: null, Stage: MigrationStage.None or MigrationStage.Failed } guest
            ? (host, guest)
            : null;

    private static void Resume(Machine host, Guest guest)
    {
        if (IsAlive(host, guest) && guest is { IsExiting: false, IsKilled: false })
            host.Continue(guest);
        Set(host, guest, null);
    }

    private static void Destroy(Machine host, Guest guest)
    {
        if (IsAlive(host, guest))
            host.ExitGuest(guest, GuestExitReason.Crashed, "its tool has destroyed it");
    }

    private static void Set(Machine host, Guest guest, GuestOperation? operation)
    {
        if (!IsAlive(host, guest))
            return;
        guest.Operation = operation;
        host.World.Trace.Add(host.Name.Value, $"{guest.Id} is in {operation?.Text ?? "no operation"}");
        host.Daemon?.Driver.ReportOperation();
    }

    private static bool IsAlive(Machine host, Guest guest) => host.Guests.GetValueOrDefault(guest.Id) == guest;

    private TimeSpan Seconds(double least, double most) =>
        _chance.Span(TimeSpan.FromSeconds(least), TimeSpan.FromSeconds(most));
}
