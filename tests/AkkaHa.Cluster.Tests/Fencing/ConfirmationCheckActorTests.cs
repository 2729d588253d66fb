using System.Collections.Concurrent;
using System.Collections.Immutable;
using Akka.Actor;
using AkkaHa.Cluster.Fencing;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Tests.Fencing;

public sealed class ConfirmationCheckActorTests : ActorTests
{
    private static readonly ConfirmOff _word = new(TestNode.Pve2, new BootId("boot-2"));

    private readonly ConcurrentQueue<string> _calls = new();
    private readonly FakeHostProbe _host = new();

    [Fact]
    public void A_device_that_reads_on_contradicts_a_manual_confirmation() =>
        Assert.Equal("bmc reads On", Ask(Device("pdu", PowerState.Unknown), Device("bmc", PowerState.On)).Objection);

    [Fact]
    public void Devices_that_read_off_or_fail_do_not_contradict_a_manual_confirmation() =>
        Assert.Null(Ask(Device("pdu", PowerState.Unknown), Device("bmc", PowerState.Off)).Objection);

    [Fact]
    public void A_responding_host_contradicts_a_confirmation_even_if_its_device_reads_off()
    {
        _host.Answers = true;

        Assert.EndsWith("a host responds at its address, so it is on.", Ask(Device("bmc", PowerState.Off)).Objection, StringComparison.Ordinal);
    }

    private FakeFenceDevice Device(string name, PowerState state) => new(name, _calls) { ReadAgain = state };

    private ConfirmationChecked Ask(params IFenceDevice[] devices)
    {
        var node = TestNode.Context(null, []) with { HostProbe = _host };
        var parent = CreateTestProbe();
        parent.ChildActorOf(Props.Create(() => new ConfirmationCheckActor(new FenceDevices(node), _word, ActorRefs.Nobody, devices.ToImmutableList())), CancellationToken.None);
        return parent.ExpectMsg<ConfirmationChecked>();
    }
}
