using Akka.Actor;
using AkkaHa.Cluster.Fencing;
using AkkaHa.Cluster.Membership;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Cluster.Crm;

/// <summary>Reads the power state and probes the addresses of hosts whose daemons are silent.</summary>
internal sealed class PowerProbes(CrmContext crm, CrmLog log, CrmObserver observer)
{
    private readonly HashSet<NodeName> _probing = [];
    private AwaitedPower _awaited = new();

    public void OnPowerLoss(PowerLossFound found)
    {
        var node = found.Reading.Member.Node;
        observer.Update(AwaitedPower.Found(
            observer.Observed, log.Committed, node, found.Devices, found.Reading.AskedAt, crm.Node.IsAnswering(node)));
    }

    /// <summary>A node in its grace period need not be waited for if it has no power.</summary>
    public void ReadAwaitedNodes()
    {
        var (node, now) = (crm.Node, crm.Now);
        if (!log.HasAuthority || node.Witness is null)
            return;
        (_awaited, var due) = _awaited.Poll(log.Committed, observer.Observed, node.IsAnswering, n => Runs($"power-of-{n}"), now);
        foreach (var name in due)
        {
            var reading = new ResolverStep.ReadPower(new Peer(name, 0), now);
            var (times, pause) = AwaitedPower.Readings(log.Committed.Nodes[name], observer.Observed);
            crm.Actor.ActorOf(
                Props.Create(() => new PowerLossActor(node, reading, times, pause, asksHost: true)), $"power-of-{name}");
        }
    }

    public void ReadOffHosts(IEnumerable<NodeRecord> hosts)
    {
        var (node, committed) = (crm.Node, log.Committed);
        foreach (var host in hosts.Where(host => !Runs($"return-of-{host.Name}")))
            crm.Actor.ActorOf(Props.Create(() => new PowerReturnActor(node, host, committed)), $"return-of-{host.Name}");
    }

    public void ProbeAddresses(IEnumerable<NodeName> hosts)
    {
        var asOf = log.Committed.AppliedIndex;
        foreach (var host in hosts.Where(_probing.Add))
        {
            crm.Node.AskHostAndBmcAsync(host, log.Committed, CancellationToken.None)
                .PipeTo(crm.Self, crm.Self, reply => Probed(host, reply.IsOn), _ => Probed(host, answers: false));
        }

        Step Probed(NodeName host, bool answers) => new(() =>
        {
            _probing.Remove(host);
            observer.Update(observer.Observed.WithProbed(host, asOf, answers, crm.Now));
        });
    }

    private bool Runs(string child) => !crm.Actor.Child(child).IsNobody();
}
