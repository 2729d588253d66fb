using Akka.Actor;
using AkkaHa.Cluster.Fencing;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Nodes;
using AkkaHa.Devices.Fencing;
using AkkaHa.Devices.Fencing.Exec;
using AkkaHa.Devices.Fencing.Ipmi;
using AkkaHa.Devices.Fencing.Sbd;
using AkkaHa.Devices.Tests;
using AkkaHa.Devices.Tests.Fencing;
using AkkaHa.Devices.Tests.Storage;
using AkkaHa.Lab.Machines;

namespace AkkaHa.Cluster.Tests.Fencing;

/// <summary>
/// The first fence level has real devices that fail in different ways, and the second works. The second alone must
/// prove the machine off, in bounded time.
/// </summary>
[Trait("Tier", "Long")]
[Requires("root", "/dev/fuse", "/usr/include/fuse3", "gcc", "ipmi_sim", "ipmitool", "fence_ipmilan", "snmpd")]
public sealed class RealDeviceTests : ActorTests, IAsyncLifetime
{
    private static readonly SbdHeader QuickHeader =
        new(Guid.Empty, 512) { Allocate = TimeSpan.FromSeconds(1), MessageWait = TimeSpan.FromSeconds(1) };

    private static readonly TimeSpan Bound = TimeSpan.FromSeconds(45);
    private static readonly FenceTiming Hasty = new() { Deadline = TimeSpan.FromSeconds(2), CallTimeout = TimeSpan.FromSeconds(1), Retries = 0 };

    private LabPower _lab = null!;

    public async Task InitializeAsync() => _lab = await LabPower.StartAsync();

    public async Task DisposeAsync()
    {
        _lab.Bmc.SetFault(BmcFault.None);
        await _lab.DisposeAsync();
    }

    [Theory]
    [InlineData(BmcFault.Lies)]
    [InlineData(BmcFault.Slow)]
    [InlineData(BmcFault.Hangs)]
    public async Task A_BMC_that_misbehaves_falls_through(BmcFault fault)
    {
        _lab.Bmc.SetFault(fault);
        await FallsThrough(Bmc(_lab.Bmc.PasswordFile));
    }

    [Fact]
    public async Task A_dead_BMC_falls_through()
    {
        await _lab.Bmc.StopAsync();
        await FallsThrough(Bmc(_lab.Bmc.PasswordFile));
    }

    [Fact]
    public Task A_BMC_that_refuses_the_password_falls_through() => FallsThrough(Bmc(_lab.Folder.Write("wrong", "wr0ng-word\n")));

    [Fact]
    public async Task A_strip_with_one_of_two_outlets_stuck_falls_through()
    {
        await using var pdu = new SnmpPdu();
        pdu.Stick(4);
        await FallsThrough(await pdu.DeviceAsync("feed-a", (TestNode.Pve2, 3)), await pdu.DeviceAsync("feed-b", (TestNode.Pve2, 4)));
        Assert.Equal((true, false), (pdu.IsOff(3), pdu.IsOff(4)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_SBD_disk_that_fails_or_hangs_falls_through(bool hangs)
    {
        await using var disk = await FaultyDisk.StartAsync(_lab.Folder, "faulty");
        var sbd = new SbdDisk(disk.Path, TimeSpan.FromSeconds(1), Real.Time);
        await SbdFormatter.CreateAsync(sbd.Path, QuickHeader);
        await sbd.AllocateAsync(TestNode.Pve2.Value);
        if (hangs)
            disk.Hang(true);
        else
            disk.Fail(true);
        await FallsThrough(new SbdDevice(new SbdSettings("sbd1", [disk.Path], TestNode.Pve1) { IoTimeout = TimeSpan.FromSeconds(1) }, Real.Time));
        disk.Fail(false);
    }

    [Fact]
    public async Task A_delivered_SBD_message_is_not_a_proof()
    {
        var path = _lab.Folder.Write("disk", new string('\0', 1024 * 1024));
        var sbd = new SbdDisk(path, TimeSpan.FromSeconds(1), Real.Time);
        await SbdFormatter.CreateAsync(sbd.Path, QuickHeader);
        await sbd.AllocateAsync(TestNode.Pve2.Value);
        await FallsThrough(new SbdDevice(new SbdSettings("sbd1", [path], TestNode.Pve1), Real.Time));
    }

    private IpmiDevice Bmc(string passwordFile) =>
        new(new IpmiSettings("bmc", "127.0.0.1", "admin", passwordFile) { Port = _lab.Bmc.Port, Timing = Hasty }, Real.Tools, Real.Time);

    private async Task FallsThrough(params IFenceDevice[] first)
    {
        var second = new ExecDevice(new ExecSettings("switch", [_lab.Machine.PowerScript]) { ProvesOff = true }, Real.Tools, Real.Time);
        var node = TestNode.Context(null, first, [second]);
        var crm = CreateTestProbe();
        var started = Real.Time.GetTimestamp();
        var parent = Sys.ActorOf(Props.Create(() => new Parent(node, crm.Ref)));
        var order = new FenceTask(new FenceAttempt(new Boot(TestNode.Pve2, new BootId("b")), 20, true), 19);
        Sys.Scheduler.ScheduleTellRepeatedly(
            TimeSpan.Zero, TimeSpan.FromMilliseconds(50), parent, new OpenFences([order], default, TimeSpan.MaxValue), ActorRefs.NoSender);

        var proof = crm.FishForMessage<FenceProven>(_ => true, Bound).Proof;

        Assert.Equal("switch", proof.By);
        Assert.True(Real.Time.GetElapsedTime(started) < Bound);
        Assert.Equal(PowerState.Off, await _lab.Machine.StatusAsync());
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
