using System.Collections.Concurrent;
using Akka.Actor;
using Akka.TestKit;
using AkkaHa.Cluster.Fencing;
using AkkaHa.Core.State;
using AkkaHa.Devices.Fencing;

namespace AkkaHa.Cluster.Tests.Fencing;

public sealed class PowerActorTests : ActorTests
{
    private readonly ConcurrentQueue<string> _calls = new();
    private readonly TestProbe _crm;

    public PowerActorTests() => _crm = CreateTestProbe();

    [Fact]
    public void Power_on_uses_all_devices_and_switches_outlets_before_the_BMC()
    {
        var result = Switch(on: true, [[Device("bmc")], [Device("pdu-a"), Device("pdu-b")]]);

        Assert.Equal(["pdu-a on", "pdu-b on", "bmc on"], _calls);
        Assert.Contains("bmc: Verified", result, StringComparison.Ordinal);
    }

    [Fact]
    public void Power_off_stops_at_the_first_level_that_reads_off()
    {
        var result = Switch(on: false, [[Device("bmc", FenceVerdict.Failed)], [Device("pdu-a"), Device("pdu-b")], [Device("sbd")]]);

        Assert.Equal(["bmc off", "pdu-a off", "pdu-b off"], _calls);
        Assert.Equal("pdu-a: Verified pdu-b: Verified", result);
    }

    [Fact]
    public void After_several_rounds_the_request_is_abandoned_and_an_operator_is_asked()
    {
        var result = Switch(on: true, [[Device("bmc", FenceVerdict.Failed)], [new FakeFenceDevice("ssh", _calls) { ProvesOff = false }]]);

        Assert.Equal(3, _calls.Count(c => c == "bmc on"));
        Assert.Contains("pve2 could not be powered on. Do it manually. ssh: Verified bmc: Failed", result, StringComparison.Ordinal);
    }

    private FakeFenceDevice Device(string name, FenceVerdict verdict = FenceVerdict.Verified) => new(name, _calls) { Verdict = verdict };

    private string Switch(bool on, IFenceDevice[][] levels)
    {
        var node = TestNode.Context(null, levels);
        var crm = _crm.Ref;
        var power = Sys.ActorOf(Props.Create(() => new Parent(node, crm)));
        var task = new PowerTask(TestNode.Pve2, new PowerRequest(on, 7, Open: true));
        Sys.Scheduler.ScheduleTellRepeatedly(
            TimeSpan.Zero, TimeSpan.FromMilliseconds(10), power, new OpenFences([], default, TimeSpan.MaxValue) { Power = [task] }, ActorRefs.NoSender);
        var ended = _crm.FishForMessage<PowerEnded>(_ => true, Patience).Result;
        Assert.Equal(task, ended.Task);
        return ended.Result;
    }

    /// <summary>Stands in for the CRM.</summary>
    private sealed class Parent : ReceiveActor
    {
        public Parent(NodeContext node, IActorRef crm)
        {
            var supervisor = Context.ActorOf(Props.Create(() => new FencingSupervisor(new LocalNode(node), new FenceDevices(node), crm)));
            Receive<OpenFences>(supervisor.Tell);
            ReceiveAny(crm.Tell);
        }
    }
}
