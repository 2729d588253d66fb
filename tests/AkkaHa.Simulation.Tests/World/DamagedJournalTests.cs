using AkkaHa.Cluster.StateLog;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation.Faults;
using AkkaHa.Simulation.Tests.Workers;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Tests.World;

public sealed class DamagedJournalTests
{
    private static readonly ResourceId _vm = ResourceId.Vm(101);
    private static readonly TimeSpan _away = TimeSpan.FromSeconds(1);

    [SimulatedTheory]
    [InlineData(FaultKind.JournalDamaged)]
    [InlineData(FaultKind.JournalLosesTail)]
    [InlineData(FaultKind.JournalAltered)]
    [InlineData(FaultKind.JournalRots)]
    public void A_damaged_voter_heals_and_keeps_its_guest(FaultKind kind)
    {
        var cluster = Cluster();
        var (host, guest) = (cluster.Hosts[2], cluster.Hosts[2].Guests[_vm]);

        new JournalDamage(cluster.World).Inject(kind, host, _away);

        Assert.True(host.Disk.IsTampered);
        cluster.Await(() => IsHealed(cluster, host), 60);
        cluster.Run(30);
        Assert.Same(guest, host.Guests[_vm]);
        Assert.Contains(EventKinds.StateDamaged, cluster.Alerts);
        Assert.DoesNotContain(cluster.Problems, problem => problem.Kind == ProblemKinds.StateDamaged);
        Assert.Equal(kind != FaultKind.JournalRots, cluster.Log.OfType<SetConfiguration>().Any());
    }

    [SimulatedFact]
    public void A_CRM_with_an_altered_record_starts_no_guest_from_it_and_is_outvoted()
    {
        var cluster = Cluster();
        var (wrong, late) = (cluster.Hosts[0], cluster.Hosts[1]);
        new JournalDamage(cluster.World).Inject(FaultKind.JournalAltered, wrong, _away);
        cluster.Hosts.ForEach(host => host.CutMains());

        cluster.Hosts.Except([late]).ToList().ForEach(host => host.RestoreMains());
        cluster.Run(120);

        Assert.Equal(wrong.Name, cluster.World.Oracles.Log.Crm);
        Assert.Empty(cluster.Running);
        Assert.Contains(cluster.Problems, problem => problem.Kind == ProblemKinds.StateDiffers);

        late.RestoreMains();
        late.PowerOn();

        cluster.Await(() => cluster.Running is [101] && IsHealed(cluster, wrong), 120);
    }

    [SimulatedFact]
    public void Two_damaged_voters_of_five_heal_one_after_the_other()
    {
        var cluster = Cluster(nodes: 5);
        var damaged = cluster.Hosts[3..];
        damaged.ForEach(Damage);

        cluster.Await(() => damaged.Exists(host => !host.Disk.IsTampered), 60);
        var (first, second) = damaged[0].Disk.IsTampered ? (damaged[1], damaged[0]) : (damaged[0], damaged[1]);
        cluster.Await(() => IsHealed(cluster, first), 60);

        Assert.True(second.Disk.IsTampered);
        cluster.Await(() => IsHealed(cluster, second), 60);
    }

    [SimulatedTheory]
    [InlineData(2)]
    [InlineData(3)]
    public void Without_an_intact_majority_damaged_voters_keep_their_files_and_say_what_to_type(int count)
    {
        var cluster = Cluster();
        var damaged = cluster.Hosts[..count];
        var entries = cluster.Log.Count;

        damaged.ForEach(Damage);
        cluster.Run(90);

        Assert.All(damaged, host => Assert.True(host.Disk.IsTampered));
        Assert.Equal(entries, cluster.Log.Count);
        var problem = Assert.Single(cluster.Problems, p => p.Kind == ProblemKinds.StateDamaged && p.Subject == "n1");
        Assert.Contains("akkaha state restore", problem.Text, StringComparison.Ordinal);
    }

    [SimulatedFact]
    public void The_last_intact_voter_can_continue_alone_and_the_damaged_ones_then_heal()
    {
        var cluster = Cluster();
        var damaged = cluster.Hosts[..2];
        damaged.ForEach(Damage);
        damaged.ForEach(host => host.Unplug());
        cluster.Run(30);

        cluster.Ask<CommandAccepted>(new ForceExpected(1, [.. damaged.Select(host => host.Name)], true));
        cluster.Run(30);
        damaged.ForEach(host => host.PlugIn());

        cluster.Await(() => damaged.TrueForAll(host => !host.Disk.IsTampered) && cluster.Running is [101], 240);
    }

    private static ScriptedCluster Cluster(int nodes = 3)
    {
        var cluster = new ScriptedCluster(shape: settings => settings with
        {
            Nodes = [.. Enumerable.Range(1, nodes).Select(number => new NodeName($"n{number}"))],
            ChecksJournals = true,
        });
        cluster.Add(2, ScriptedCluster.Vm(101));
        cluster.Run(5);
        return cluster;
    }

    private static void Damage(Machine host)
    {
        host.CrashDaemon(_away);
        host.Disk.DamageRecord(ReplicaActor.Id, new Chance(1, host.Name.Value));
    }

    private static bool IsHealed(ScriptedCluster cluster, Machine host) =>
        !host.Disk.IsTampered && host.Disk.Copy(ReplicaActor.Id).ReplicaOf(host.Name) is { Learns: null } replica
        && cluster.World.Oracles.Log.Voters[host.Name].Replica == replica.Id && !replica.Log.IsEmpty;
}
