using AkkaHa.Cluster.Lrm;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Simulation.Devices;
using AkkaHa.Simulation.Faults;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Runs;

/// <summary>
/// An administrator who leaves an outdated definition behind: one that still names a disk which another guest has now,
/// or one on a host that was off when its guest was added.
/// </summary>
internal sealed class LeftoverSteps(SimulatedWorld world, OperatorClient client, FaultInjector faults)
{
    public const string MoveDiskVerb = "move-disk";
    public const string AddWhileOffVerb = "add-while-off";

    private const double ShareOfPlans = 0.25;
    private const int LateVm = 800;

    private static readonly TimeSpan Poll = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan AddTimeout = TimeSpan.FromSeconds(30);
    private static readonly FaultKind[] Silences = [FaultKind.Partition, FaultKind.Freeze, FaultKind.DaemonCrash];

    private readonly Chance _chance = new(world.Settings.Seed, "leftovers");

    public static RunPlan AddTo(RunPlan plan)
    {
        // A log that loses entries may forget the guest or its borrower.
        if (plan.Operator.Any(step => step.Verb is "restore" or "roll-back" or "expected" or "disk"))
            return plan;
        var chance = new Chance(plan.Seed, "leftover steps");
        string Node() => Swarm.Node(chance.Between(1, plan.Nodes));
        OperatorStep Step(string verb, int vm) => new(
            Math.Round(25 + (plan.SafetySeconds * 0.4 * chance.NextDouble()), 3),
            Node(), verb, $"{ResourceId.Vm(vm)}", Node());

        List<OperatorStep> steps = [];
        if (chance.Is(ShareOfPlans))
            steps.Add(Step(MoveDiskVerb, Run.FirstVm + chance.Between(1, plan.Vms)));
        if (chance.Is(ShareOfPlans) && plan.VmsPerMachine >= 100)
            steps.Add(Step(AddWhileOffVerb, LateVm));
        return plan with { Operator = [.. plan.Operator, .. steps] };
    }

    /// <summary>
    /// A guest crashes after its disks were moved to a guest on another host. That host goes silent once the status has
    /// named the writer.
    /// </summary>
    public void MoveDisk(NodeName through, ResourceId id)
    {
        var running = world.Machines.Values
            .SelectMany(host => host.Guests.Values, (host, guest) => (Host: host, Guest: guest))
            .Where(each => each.Guest is { State: RunState.Running, Stage: MigrationStage.None, Attached.Count: 0 })
            .ToList();
        if (running.Find(each => each.Guest.Id == id) is not ({ } home, { } lender)
            || running.Find(each => each.Host != home && each.Guest.CanBorrow) is not ({ } host, { } borrower))
            return;
        world.Trace.Add("operator", $"the disks of {id} are moved to {borrower.Id} on {host.Name}");
        home.ExitGuest(lender, GuestExitReason.Crashed, "it has lost its disks");
        borrower.AreAttachedUnreported = true;
        borrower.Attached.AddRange(lender.Definition.Disks);
        world.Loop.After(_chance.Span(TimeSpan.FromSeconds(40), TimeSpan.FromSeconds(80)), borrower.Attached.Clear);
        AwaitReport(through, id, host, borrower, wasShown: false);
    }

    /// <summary>Adds a guest while a host that would autostart it is off, and switches that host on again.</summary>
    public void AddWhileOff(NodeName through, ResourceDefinition guest, NodeName on)
    {
        var host = world.Machine(on);
        if (through == on || !host.IsOn)
            return;
        host.PowerOff("somebody has pressed its button");
        var boot = host.Boot;
        client.Submit(through, new AddResource(guest, RequestedState.Started));
        world.When(() => world.RunningOn(guest.Id).Count > 0, AddTimeout, isRunning =>
        {
            if (host.Boot != boot)
                return;
            if (isRunning)
                host.StartGuard.Autostarts.Add(VmDefinitions.Of(guest));
            host.PowerOn();
        });
    }

    // Shown twice, because a CRM that dies at once has committed nothing.
    private void AwaitReport(NodeName through, ResourceId id, Machine host, Guest borrower, bool wasShown) =>
        world.Loop.After(Poll, () => client.Ask(through, status =>
        {
            var isShown = status.Resources.Find(guest => guest.Id == id)?.Blockers
                .Exists(blocker => blocker.Is(BlockerKind.DiskWriter) && blocker.Host == host.Name) == true;
            if (!isShown)
            {
                borrower.Attached.Clear();
            }
            else if (!wasShown)
            {
                AwaitReport(through, id, host, borrower, wasShown: true);
            }
            else
            {
                borrower.AreAttachedUnreported = false;
                faults.Schedule(new Fault(_chance.Of(Silences), 0, 30, [host.Name.Value]));
            }
        }));
}
