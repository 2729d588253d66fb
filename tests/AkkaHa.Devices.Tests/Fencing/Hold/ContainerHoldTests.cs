using System.Net;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing.Hold;
using AkkaHa.Devices.Fencing.Watchdog;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Tests.Fencing.Hold;

/// <summary>A process with namespaces, a cgroup, a root image and a veth pair, arranged as by LXC.</summary>
[Requires("root", "unshare", "nsenter", "ip", "mkfs.ext4", "/dev/loop-control", "/dev/fuse")]
public sealed class ContainerHoldTests : IAsyncLifetime, IDisposable
{
    private readonly TempFolder _folder = new();
    private ChildProcess _monitor = null!;
    private HostContainer _container = null!;

    private string Port => Path.GetFileName(_folder.Path);

    private int Init => _container.Processes()[0].Id;

    private bool IsPortUp => NetworkLink.All().Single(link => link.Name == Port).IsUp;

    private bool IsFrozen => File.ReadAllLines(_container.InnerGroup + "/cgroup.events").Contains("frozen 1");

    public async Task InitializeAsync()
    {
        var group = $"{FrozenGroup.PathOf(Environment.ProcessId)}/{Port}";
        Directory.CreateDirectory(group + "/ns");
        await Real.RunAsync("mkfs.ext4", "-q", _folder["image"], "4M");
        var script = _folder.Script("init", $"""
            set -e
            # This mount is detached below, so that sysfs shows no usable path of the image.
            mount --bind {_folder.Path} {_folder.Path} && cd {_folder.Path}
            mkdir root && mount -o loop image root && cd root
            mkdir usr proc dev old mnt && ln -s usr/bin usr/lib usr/lib64 usr/sbin .
            mount --bind -o ro /usr usr && mount --bind /dev dev && mount -t proc proc proc
            echo 0 >{group}/ns/cgroup.procs
            pivot_root . old && umount -l /old
            exec sleep 600 </dev/null >/dev/null 2>&1
            """);
        _monitor = ChildProcess.Start(new("unshare", ["--mount", "--net", "--pid", "--kill-child", script]));
        _container = new(ResourceId.Parse("ct:200"), ProcessStat.Read(_monitor.Process.Id)!, group);
        await Real.EventuallyAsync(_container.Processes, found => found is [{ Name: "sleep" }], "the start");
        await Real.RunAsync("ip", "link", "add", Port, "up", "type", "veth", "peer", "eth0", "netns", $"{Init}");
    }

    public async Task DisposeAsync()
    {
        _container.Processes().ForEach(process => LibC.Kill(process.Id, LibC.SigKill));
        await _monitor.Process.Exited.WaitAsync(Real.Patience);
        Array.ForEach([_container.InnerGroup, _container.Group], Directory.Delete);
    }

    public void Dispose()
    {
        _monitor.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task A_held_container_is_frozen_and_off_the_network_until_its_release()
    {
        var held = await HoldAsync();

        Assert.False(IsPortUp);
        Assert.Equal([_monitor.Process.Id, Init], held.Secured);
        // As the end of a backup's snapshot does.
        await File.WriteAllTextAsync(_container.Group + "/cgroup.freeze", "0");
        held.Verify();
        held.Release();
        Assert.Equal((true, false), (IsPortUp, IsFrozen));
    }

    [Fact]
    public async Task A_port_that_was_down_and_a_container_that_was_suspended_stay_so()
    {
        await Real.RunAsync("ip", "link", "set", Port, "down");
        await File.WriteAllTextAsync(_container.Group + "/cgroup.freeze", "1");

        (await HoldAsync()).Release();

        Assert.Equal((false, true), (IsPortUp, IsFrozen));
    }

    [Fact]
    public async Task The_hold_fails_if_something_raises_the_port_or_thaws_the_container()
    {
        var held = await HoldAsync();

        await Real.RunAsync("ip", "link", "set", Port, "up");
        Assert.Contains("is up", Assert.Throws<IOException>(held.Verify).Message, StringComparison.Ordinal);
        await File.WriteAllTextAsync(_container.InnerGroup + "/cgroup.freeze", "0");
        Assert.Contains("not frozen", Assert.Throws<IOException>(held.Verify).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_container_dies_without_a_thaw_and_the_connections_that_it_leaves_stay_cut_off()
    {
        var held = await HoldAsync();
        // Keeps the namespace, as a connection with unsent data does.
        using var remains = File.OpenHandle(ProcFs.PathOf(Init, "ns/net"));

        LibC.Kill(Init, LibC.SigKill);
        await Real.EventuallyAsync(() => held.IsAlive, isAlive => !isAlive, "the exit");
        held.Verify();
        held.Release();

        Assert.False(IsPortUp);
    }

    [Fact]
    public async Task The_writes_of_a_container_on_NFS_never_count_as_over_during_its_hold()
    {
        var check = new HoldCheck(null, [new NfsServer(IPAddress.Loopback, 2049)], UsesCeph: false);
        var feeder = new FeederSettings("none", Real.Patience, _folder.Path, _folder.Path);
        var guests = new HostGuests(
            feeder, new(new TraitFile(_folder.Path)), new(_folder.Path, null), TimeProvider.System);
        await Real.EventuallyAsync(() => guests.AreGone(), areGone => areGone, "an empty host");

        guests.HasUnseenWrites = new ChosenContainer(_container, check).MayLeaveWrites;

        Assert.False(guests.AreGone());
    }

    [Fact]
    public async Task A_NIC_that_bypasses_the_hosts_ports_prevents_a_hold()
    {
        await Real.RunAsync("ip", "link", "add", "link", Port, "name", "eth1", "netns", $"{Init}", "type", "macvlan");

        Assert.Contains("its NIC eth1", ContainerCheck.Of(_container).Obstacle, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_mount_whose_writes_cannot_be_stopped_prevents_a_hold()
    {
        const string Mount = "mount -i -t fuse.sshfs -o fd=3,rootmode=40000,user_id=0,group_id=0 nas /mnt 3<>/dev/fuse";

        await Real.RunAsync("nsenter", "--all", $"--target={Init}", "sh", "-c", Mount);

        Assert.Contains("/mnt is on fuse.sshfs", ContainerCheck.Of(_container).Obstacle, StringComparison.Ordinal);
    }

    private async Task<ChosenContainer> HoldAsync()
    {
        var check = ContainerCheck.Of(_container);
        Assert.Null(check.Obstacle);
        var held = new ChosenContainer(_container, check);
        held.Freeze();
        held.Verify();
        await Real.EventuallyAsync(() => IsFrozen, isFrozen => isFrozen, "the freeze");
        return held;
    }
}
