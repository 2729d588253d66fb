using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Drills;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Drills;
using AkkaHa.Core.State.Maintenance;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation.Tests.Workers;
using AkkaHa.Simulation.World;
using static AkkaHa.Simulation.Tests.World.ScriptedCluster;

namespace AkkaHa.Simulation.Tests.World;

/// <summary>
/// Causes each problem whose remedy changes something, applies the printed command, and sees it clear.
/// </summary>
public sealed class RemedyTests
{
    private static readonly ResourceId Id = ResourceId.Vm(1);

    private ScriptedCluster Cluster => field ??= new(shape: world => world with
    {
        HasStorage = true,
        NodeConfiguration = "flap-limit = 1",
    });

    private Machine Home => Cluster.Hosts[2];

    [SimulatedFact]
    public void Disarmed() => Clears(ProblemKinds.Disarmed, () => Cluster.Commit(new SetArmed(false, "a test")));

    [SimulatedFact]
    public void Cluster_shutdown() =>
        Clears(ProblemKinds.ClusterShutdown, () => Cluster.Commit(new BeginShutdown(TimeSpan.FromMinutes(5), false)));

    [SimulatedFact]
    public void Fenced_and_then_quarantined_node()
    {
        Clears(ProblemKinds.NodeDown, () =>
        {
            Home.SuspendDaemon();
            Cluster.Await(() => Cluster.State.Nodes[Home.Name].Condition == NodeCondition.Offline, 90);
        });
        Clears(ProblemKinds.NodeQuarantined, cause: null);
    }

    [SimulatedFact]
    public void Guest_of_a_node_that_cannot_be_fenced()
    {
        Cluster.Add(2, Vm(1));
        Home.Bmc.HasOwnPower = false;
        Home.CutMains();
        Cluster.Run(140);

        Apply(Assert.Single(Cluster.Problems, problem => problem.Kind == ProblemKinds.NodeDown).Remedy!.Command);

        Cluster.Await(() => !Cluster.Problems.Exists(problem => problem.Kind == ProblemKinds.GuestDown), 30);
    }

    [SimulatedFact]
    public void Guest_in_error() => Clears(ProblemKinds.GuestError, () =>
    {
        Cluster.Commit(new SetResource(Vm(1) with { OnStorageFailure = StorageFailurePolicy.Stop }));
        Home.Guests[Id].HasStaleHandles = true;
    });

    [SimulatedFact]
    public void Failing_writes() => Clears(ProblemKinds.GuestWritesFail, () =>
    {
        Cluster.Commit(new SetResource(Vm(1) with { OnStorageFailure = StorageFailurePolicy.Nothing }));
        Home.Guests[Id].HasStaleHandles = true;
    });

    [SimulatedFact]
    public void Frozen_guest() => Clears(ProblemKinds.GuestDown, () =>
    {
        Cluster.Commit(new BeginLeave(Home.Name, LeaveKind.Reboot));
        Cluster.Await(() => Cluster.State.Resources[Id].Actual == ActualState.Frozen, 30);
    });

    [SimulatedFact]
    public void Failed_rehearsal() => Clears(ProblemKinds.RehearsalFailed, () =>
    {
        Cluster.Hosts.ForEach(host => host.Rehearsals.Script = _ => RehearsalOutcome.Failure("it did not start"));
        Cluster.Commit(new BeginRehearsal(new RehearsalRequest(Id, Boots: false)));
        Cluster.Await(() => Cluster.State.Rehearsals.Open is null, 120);
        Cluster.Hosts.ForEach(host => host.Rehearsals.Script = _ => null);
    });

    [SimulatedFact]
    public void Stopped_rolling_maintenance_which_a_later_maintenance_does_not_revive()
    {
        Clears(ProblemKinds.RollingStopped, () =>
        {
            Cluster.World.Misbehave(Id, new() { MigrationFailures = 1000 });
            Cluster.Commit(new BeginRolling([Home.Name], "", Reboots: true));
        });

        Cluster.Commit(new SetMaintenance(Home.Name, Enable: true));

        Assert.DoesNotContain(Cluster.Problems, problem => problem.Kind == ProblemKinds.RollingStopped);
    }

    private void Clears(ProblemKind kind, Action? cause)
    {
        if (cause is not null)
        {
            Cluster.Add(2, Vm(1));
            cause();
        }

        Apply(Await(kind, isListed: true)!.Remedy!.Command);

        Await(kind, isListed: false);
    }

    private Problem? Await(ProblemKind kind, bool isListed)
    {
        for (var second = 0; second < 300; second += 2)
        {
            var found = Cluster.Problems.Find(problem => problem.Kind == kind);
            if (found is not null == isListed)
                return found;
            Cluster.Run(2);
        }

        Assert.Fail($"{kind.Name} is {(isListed ? "not" : "still")} listed: {string.Join('\n', Cluster.Problems)}");
        return null;
    }

    // The command line is tested with the same texts in DocumentationTests, and cannot be loaded into this process.
    private void Apply(string command) => Cluster.Ask<CommandAccepted>(command.Split(' ')[1..] switch
    {
        ["fence", "confirm", var node, "--i-know-it-is-off"] =>
            new ConfirmOff(new(node), Cluster.State.Nodes[new(node)].Admitted!.Value.Id),
        var words => new Submit(words switch
        {
            ["arm"] => new SetArmed(true, ""),
            ["cluster", "shutdown", "--cancel"] => new EndShutdown(IsCancelled: true),
            ["fence", "on", var node] => new SwitchPower(new(node), On: true, "a test"),
            ["node", "release", var node] => new ReleaseNode(new(node)),
            ["maintenance", var node, "--disable"] => new SetMaintenance(new(node), Enable: false),
            ["clear", var id] => new ClearError(ResourceId.Parse(id)),
            ["thaw", var id] => new Thaw(ResourceId.Parse(id)),
            ["set", var id, "--state", "stopped", "--wait"] =>
                new SetRequested(ResourceId.Parse(id), RequestedState.Stopped),
            ["drill", "rehearse", var id, "--on", var node] =>
                new BeginRehearsal(new RehearsalRequest(ResourceId.Parse(id), Boots: false) { On = new(node) }),
            _ => throw new FormatException($"'{command}' is no remedy that this test knows."),
        }),
    });
}
