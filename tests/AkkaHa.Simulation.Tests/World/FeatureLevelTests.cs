using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation.Tests.Workers;

namespace AkkaHa.Simulation.Tests.World;

public sealed class FeatureLevelTests
{
    private static readonly NodeName Older = new("n3");

    [SimulatedFact]
    public void An_absent_older_voter_holds_new_commands_back_across_a_CRM_restart_until_its_upgrade()
    {
        var lab = new ScriptedCluster(prepare: world => world.Configuration.SetLevel(Older, FeatureLevel.Release02));
        lab.Add(0, ScriptedCluster.Vm(100));
        var guest = lab.State.Resources.Values.Single().Definition;
        var setPriority = new SetResource(guest with { Priority = 5 });
        var mute = new MuteProblems("node-down", "", TimeSpan.FromHours(1));
        Assert.Equal(FeatureLevel.Release02, lab.State.FeatureLevel);

        lab.World.Machines[Older].HoldDaemon();
        lab.Run(20);
        Assert.Contains("n3 did not join with it", lab.Refusal(setPriority));

        RestartOtherDaemons(lab);
        Assert.Contains("n3 did not join with it", lab.Refusal(setPriority));
        Assert.Contains("n3 did not join with it", lab.Refusal(mute));
        Assert.Equal(["n3"], HoldingBack(lab));

        lab.World.Configuration.SetLevel(Older, FeatureLevel.Current);
        lab.World.Machines[Older].DaemonHeld = false;
        lab.World.Machines[Older].StartDaemon();
        lab.Await(() => lab.State.FeatureLevel == FeatureLevel.Current, 120);
        lab.Commit(setPriority);
        Assert.Equal(5, lab.State.Resources[guest.Id].Definition.Priority);
        Assert.Empty(HoldingBack(lab));

        // The level outlasts every node's memory of the others.
        lab.World.Machines[Older].HoldDaemon();
        lab.Run(20);
        RestartOtherDaemons(lab);
        lab.Commit(new SetResource(guest with { Priority = 6 }));
    }

    private static void RestartOtherDaemons(ScriptedCluster lab)
    {
        var elections = lab.Log.OfType<Core.Log.NoOp>().Count();
        lab.Hosts.FindAll(host => host.Name != Older).ForEach(host => host.CrashDaemon(TimeSpan.FromSeconds(1)));
        lab.Await(() => lab.Log.OfType<Core.Log.NoOp>().Count() > elections, 120);
        lab.Run(10);
    }

    private static IEnumerable<string> HoldingBack(ScriptedCluster lab) =>
        from problem in ProblemList.Of(lab.Ask<StatusReply>(StatusRequest.Instance))
        where problem.Kind == ProblemKinds.UpgradePending
        select problem.Subject;
}
