using Akka.Actor;
using AkkaHa.Cluster.Fencing;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Cluster.Crm;

/// <summary>Reads the power state and probes the addresses of hosts whose daemons are silent.</summary>
internal sealed class PowerProbes(CrmContext crm, CrmLog log, CrmObserver observer, FenceDevices fencing)
{
    public sealed record AddressProbed(NodeName Host, long AsOf, bool Answers);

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
        if (!log.HasAuthority || !node.HasLinkProbe)
            return;
        (_awaited, var due) = _awaited.Poll(log.Committed, observer.Observed, node.IsAnswering, n => Runs($"power-of-{n}"), now);
        foreach (var name in due)
        {
            var reading = new ResolverStep.ReadPower(new Peer(name, 0), now);
            var (times, pause) = AwaitedPower.Readings(log.Committed.Nodes[name], observer.Observed);
            crm.Actor.ActorOf(
                Props.Create(() => new PowerLossActor(node, fencing, reading, times, pause, asksHost: true)),
                $"power-of-{name}");
        }
    }

    public void ReadOffHosts(IEnumerable<NodeRecord> hosts)
    {
        var committed = log.Committed;
        foreach (var host in hosts.Where(host => !Runs($"return-of-{host.Name}")))
            crm.Actor.ActorOf(
                Props.Create(() => new PowerReturnActor(fencing, host, committed)), $"return-of-{host.Name}");
    }

    public void ProbeAddresses(IEnumerable<NodeName> hosts)
    {
        var asOf = log.Committed.AppliedIndex;
        foreach (var host in hosts.Where(_probing.Add))
        {
            fencing.Power.IsHostOnAsync(host, log.Committed, CancellationToken.None).PipeTo(
                crm.Self,
                crm.Self,
                isOn => new AddressProbed(host, asOf, isOn),
                _ => new AddressProbed(host, asOf, Answers: false));
        }
    }

    public void OnAddressProbed(AddressProbed probed)
    {
        _probing.Remove(probed.Host);
        observer.Update(observer.Observed.WithProbed(probed.Host, probed.AsOf, probed.Answers, crm.Now));
    }

    private bool Runs(string child) => !crm.Actor.Child(child).IsNobody();
}
