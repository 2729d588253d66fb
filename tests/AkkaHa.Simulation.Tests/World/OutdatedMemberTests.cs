using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;
using AkkaHa.Simulation.Tests.Workers;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Tests.World;

public sealed class OutdatedMemberTests
{
    private const FeatureLevel TooOld = FeatureLevel.Oldest - 1;
    private static readonly NodeName First = new("n1");
    private static readonly NodeName Second = new("n2");
    private static readonly NodeName Third = new("n3");

    [SimulatedFact]
    public void An_old_node_is_not_admitted_until_it_is_upgraded()
    {
        var lab = new ScriptedCluster();
        lab.Add(0, ScriptedCluster.Vm(100));

        var admissions = Reboot(lab, Third, TooOld);

        Assert.Empty(admissions);
        var problem = Assert.Single(lab.Problems, problem => problem.Kind == ProblemKinds.NodeOutdated);
        Assert.Contains("n3 is refused because its AkkaHa is older than 0.5.0. Install", problem.Text);
        Assert.Equal([100], lab.Running);

        Assert.NotEmpty(Reboot(lab, Third, FeatureLevel.Current));
        Assert.DoesNotContain(lab.Problems, problem => problem.Kind == ProblemKinds.NodeOutdated);
    }

    [SimulatedFact]
    public void A_new_node_stays_out_of_an_old_cluster_and_leaves_it_alone()
    {
        var lab = new ScriptedCluster(prepare: world => SetLevel(world, TooOld, First, Second, Third));
        lab.Add(0, ScriptedCluster.Vm(100));
        var sessions = (lab.State.Nodes[First].Session, lab.State.Nodes[Second].Session);

        var admissions = Reboot(lab, Third, FeatureLevel.Current);

        Assert.Empty(admissions);
        Assert.Equal(sessions, (lab.State.Nodes[First].Session, lab.State.Nodes[Second].Session));
        Assert.Equal([100], lab.Running);
        Assert.NotEmpty(Reboot(lab, Third, TooOld));
    }

    [SimulatedFact]
    public void A_new_majority_forms_without_the_old_node_that_would_lead_it()
    {
        var lab = new ScriptedCluster(prepare: world => SetLevel(world, TooOld, First, Second, Third));
        var before = lab.State.Nodes;

        SetLevel(lab.World, FeatureLevel.Current, Second, Third);
        lab.Hosts.ForEach(host => host.CrashDaemon(TimeSpan.FromSeconds(1)));
        lab.Run(180);

        Assert.All([Second, Third], node =>
        {
            Assert.True(lab.State.Nodes[node].IsOnline);
            Assert.NotEqual(before[node].Session, lab.State.Nodes[node].Session);
        });
        Assert.False(lab.State.Nodes[First].IsOnline);
    }

    private static void SetLevel(SimulatedWorld world, FeatureLevel level, params NodeName[] nodes) =>
        Array.ForEach(nodes, node => world.Configuration.SetLevel(node, level));

    /// <summary>Reboots a host with another level, and returns the admissions of the next two minutes.</summary>
    private static List<AdmitBoot> Reboot(ScriptedCluster lab, NodeName node, FeatureLevel level)
    {
        var known = lab.Log.Count;
        SetLevel(lab.World, level, node);
        lab.World.Machines[node].Shutdown(isReboot: true);
        lab.Run(120);
        Assert.NotNull(lab.World.Machines[node].Daemon);
        return [.. lab.Log.Skip(known).OfType<AdmitBoot>()];
    }
}
