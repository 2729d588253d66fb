using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation.Tests.Workers;

namespace AkkaHa.Simulation.Tests.World;

public sealed class FeatureLevelTests
{
    private static readonly NodeName Older = new("n3");

    [SimulatedFact]
    public void An_absent_older_voter_holds_the_level_back_across_a_CRM_restart_until_its_upgrade()
    {
        var lab = new ScriptedCluster(prepare: world => world.Configuration.SetLevel(Older, FeatureLevel.Oldest));
        Assert.Equal(FeatureLevel.Oldest, lab.State.FeatureLevel);

        lab.World.Machines[Older].HoldDaemon();
        lab.Run(20);
        Assert.Equal(["n3"], HoldingBack(lab));

        RestartOtherDaemons(lab);
        Assert.Equal(["n3"], HoldingBack(lab));

        lab.World.Configuration.SetLevel(Older, FeatureLevel.Current);
        lab.World.Machines[Older].DaemonHeld = false;
        lab.World.Machines[Older].StartDaemon();
        lab.Await(() => lab.State.FeatureLevel == FeatureLevel.Current, 120);
        Assert.Empty(HoldingBack(lab));

        // The level outlasts every node's memory of the others.
        lab.World.Machines[Older].HoldDaemon();
        lab.Run(20);
        RestartOtherDaemons(lab);
        Assert.Empty(HoldingBack(lab));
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
