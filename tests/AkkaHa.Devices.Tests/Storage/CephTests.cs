using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.InteropServices;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Devices.Drills.Canary;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Storage;
using AkkaHa.Devices.Storage.Ceph;
using AkkaHa.Devices.Storage.Heartbeats;

namespace AkkaHa.Devices.Tests.Storage;

/// <summary>Everything here is done as a user with <c>profile rbd</c>.</summary>
[Trait("Tier", "System")]
[Requires("ceph-mon", "ceph-osd", "ceph", "qemu-io", "qemu-system-x86_64")]
public sealed class CephTests(CephServer ceph) : IClassFixture<CephServer>, IDisposable
{
    private readonly ConcurrentQueue<string> _log = new();
    private readonly List<Process> _writers = [];

    public void Dispose()
    {
        foreach (var writer in _writers)
        {
            writer.Kill();
            writer.Dispose();
        }
    }

    [Fact]
    public async Task A_probe_succeeds_or_names_the_step_that_failed()
    {
        Assert.Null(await ProbeAsync(ceph.Access));
        Assert.Contains("cannot open the pool gone: No such", await ProbeAsync(ceph.Access with { Pool = "gone" }));
        Assert.Contains("client.nobody cannot connect", await ProbeAsync(ceph.Access with { User = "nobody" }));
        Assert.Contains("cannot read /no.conf", await ProbeAsync(ceph.Access with { ConfigFile = "/no.conf" }));
    }

    [Fact]
    public async Task A_probe_recovers_after_its_session_was_blocklisted()
    {
        var own = ceph.Access with { Namespace = "blocklisted" };
        Assert.Null(await ProbeAsync(own));
        var address = CephPool.Of(own).Use(connection => CephSession.Address(connection.Cluster));

        await ceph.AdminAsync("ceph", "osd", "blocklist", "add", address);

        await Real.EventuallyAsync<string?>(() => ProbeAsync(own), error => error is not null, "a failed probe");
        Assert.Null(await ProbeAsync(own));
    }

    [Fact]
    public async Task A_new_keyring_ends_the_old_session_once_its_key_works()
    {
        var own = ceph.Access with { User = "rotated", Keyring = Path.Combine(ceph.Directory, "rotated.keyring") };
        string[] create = ["auth", "get-or-create", "client.rotated", "mon", "profile rbd", "osd", "profile rbd"];
        string Session() => CephPool.Of(own).Use(connection => CephSession.Address(connection.Cluster));
        await File.WriteAllTextAsync(own.Keyring, await ceph.AdminAsync("ceph", create));
        Assert.Null(await ProbeAsync(own));
        var first = Session();

        await Real.RunAsync("ceph-authtool", "--create-keyring", own.Keyring, "--gen-key", "--name", "client.rotated");
        Assert.Null(await ProbeAsync(own));
        await ceph.AdminAsync("ceph", "auth", "rm", "client.rotated");
        Assert.Equal(first, Session());
        await File.WriteAllTextAsync(own.Keyring, await ceph.AdminAsync("ceph", create));

        await Real.EventuallyAsync<string?>(() => ProbeAsync(own), _ => Session() != first, "a new session");
        await Real.EventuallyAsync(
            () => ceph.AdminAsync(
                "ceph", "--admin-daemon", Path.Combine(ceph.Directory, "ceph-mon.a.asok"), "sessions"),
            sessions => !sessions.Contains(first.Split('/')[1], StringComparison.Ordinal),
            "the end of the old session");
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task An_idle_QEMU_is_in_contact_with_its_pool_until_its_OSD_falls_silent()
    {
        var disk = RbdPath.WithLogin($"rbd:{Image("idle")}", "ceph", [ceph.Storage]);
        using var qemu = ChildProcess.Start(new(
            "qemu-system-x86_64",
            ["-machine", "none", "-display", "none", "-drive", $"if=none,format=raw,file={disk}"]));
        var contacts = new StorageContacts(Real.Time, new HostDisks(Real.Time));
        contacts.Follow(tolerance: TimeSpan.FromSeconds(1));
        Task AwaitAsync(StorageContact expected) => Real.EventuallyAsync(
            () => contacts.AddTo([new("vm-1", Guid.Empty, qemu.Process.Id, RunState.Running)], [])[0].StorageContact,
            contact => contact == expected,
            $"{expected}");
        try
        {
            await AwaitAsync(StorageContact.Answered);
            // Its pings alone keep the contact.
            await Real.EventuallyAsync(
                () => StorageSessions.Silence(qemu.Process.Id)?.TotalSeconds, s => s > 3, "a pause");
            await Real.EventuallyAsync(
                () => StorageSessions.Silence(qemu.Process.Id)?.TotalSeconds, s => s < 3, "a ping");
            ceph.SignalOsd(LibC.SigStop);
            await AwaitAsync(StorageContact.CutOff);
            ceph.SignalOsd(LibC.SigCont);
            await AwaitAsync(StorageContact.Answered);
        }
        finally
        {
            ceph.SignalOsd(LibC.SigCont);
            qemu.KillTree();
        }
    }

    [Fact]
    public async Task The_pool_keeps_the_owner_records()
    {
        var guest = Guest(100, Image("owned"));

        Assert.Null(await StartAsync("pve1", guest, token: 5));

        var stale = await StartAsync("pve2", guest, token: 4);
        Assert.Equal(OwnershipVerdict.Newer, stale!.Verdict);
        Assert.Contains("the object akkaha.vm-100.owner in the pool vms", stale.Detail);
        Assert.Equal(OwnershipVerdict.Held, (await StartAsync("pve2", Guest(101, Image("owned")), token: 6))!.Verdict);
        Assert.Null(await StartAsync("pve2", guest, token: 7));
        Assert.Empty(_log);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_update_of_a_record_loses_to_one_that_came_in_between(bool exists)
    {
        var (store, name) = (new CephRecordStore(ceph.Access), $"race-{exists}");
        Assert.True(store.TryUpdate(name, _ => exists ? "old\n" : null));

        Assert.False(store.TryUpdate(name, _ => store.TryUpdate(name, _ => "winner\n") ? "loser\n" : null));

        Assert.Equal("winner\n", store.Read(name));
    }

    [Fact]
    public async Task A_start_breaks_the_lock_of_a_silent_client_which_cannot_write_afterwards()
    {
        var image = Image("silent");
        var guest = Guest(110, image);
        Assert.Null(await StartAsync("pve1", guest, token: 5));
        var old = await WriterAsync(image);
        await Real.FreezeAsync(old.Id);
        Assert.NotNull(await StartAsync("pve3", guest, token: 4));
        Assert.NotNull(RbdLock.Find(image));

        Assert.Null(await StartAsync("pve2", guest, token: 6));

        Assert.Contains("broke the stale lock", Assert.Single(_log));
        Assert.Null(RbdLock.Find(image));
        await Real.RunAsync("kill", "-CONT", old.Id.ToString());
        Assert.False(await WriteAsync(old));
    }

    [Fact]
    public async Task A_client_that_answers_keeps_its_lock_even_beside_a_silent_one()
    {
        var image = Image("alive");
        var (former, holder) = (await WriterAsync(image), await WriterAsync(image));
        await Real.FreezeAsync(former.Id);
        var held = RbdLock.Find(image);

        Assert.Null(await StartAsync("pve2", Guest(120, image), token: 5));

        Assert.Empty(_log);
        Assert.Equal(held, RbdLock.Find(image));
        Assert.True(await WriteAsync(holder));
    }

    [Fact]
    public async Task A_lock_that_cannot_be_checked_is_reported_and_prevents_no_start()
    {
        Assert.Null(await StartAsync("pve1", Guest(130, new RbdImage(ceph.Access, "missing")), token: 5));

        Assert.Contains("cannot open the image vms/missing", Assert.Single(_log));
    }

    [Fact]
    public async Task The_fence_blocks_a_registered_client_without_a_lock_and_no_other_client_of_its_host()
    {
        var (image, fence) = (Image("fenced"), new CephFence([ceph.Storage], Real.Time));
        await ceph.AdminAsync("rbd", "feature", "disable", $"{image}", "fast-diff", "object-map", "exclusive-lock");
        var instance = Instance(image);
        await Assert.ThrowsAsync<IOException>(() => fence.RegisterAsync(instance));
        var (old, neighbour) = (await WriterAsync(image), await WriterAsync(Image("neighbour")));
        await Assert.ThrowsAsync<IOException>(() => fence.FindAsync(instance));
        await fence.RegisterAsync(instance);
        await Assert.ThrowsAsync<IOException>(() => fence.FindAsync(instance with { Token = Real.Token(6) }));
        await Real.FreezeAsync(old.Id);

        var client = Assert.Single(await fence.FindAsync(instance));
        await fence.BlockAsync([client]);

        // Ceph has dropped its watch by now, so a CRM that repeats the fence depends on the record.
        Assert.Equal(client, Assert.Single(await fence.FindAsync(instance)));
        var successor = await WriterAsync(image);
        await Real.RunAsync("kill", "-CONT", old.Id.ToString());
        Assert.Equal((false, true, true), (await WriteAsync(old), await WriteAsync(successor), await WriteAsync(neighbour)));
    }

    [Fact]
    public async Task A_blocklist_entry_that_will_expire_is_no_fence()
    {
        const string Address = "127.0.0.1:0/4711";
        await ceph.AdminAsync("ceph", "osd", "blocklist", "add", Address);

        var error = Assert.Throws<IOException>(() => new CephBlocklist(ceph.Access, Real.Time).Add(Address));

        Assert.Contains($"ceph osd blocklist rm {Address}", error.Message);
    }

    [Fact]
    public async Task A_heartbeat_area_is_created_once_and_written_in_place()
    {
        var (area, cluster) = (new CephHeartbeatArea("ceph", ceph.Access, Real.Time), Guid.NewGuid());
        static byte[] Block(byte fill) => [.. Enumerable.Repeat(fill, 4096)];
        await Assert.ThrowsAsync<IOException>(() => area.WriteAsync(cluster, 4096, Block(9)));
        Assert.Null(await area.ReadAsync(cluster));

        await area.CreateAsync(cluster, Block(1));
        await area.WriteAsync(cluster, 20 * 4096, Block(2));
        await area.WriteAsync(cluster, 4096, Block(3));
        await area.WriteAsync(cluster, 4096, Block(4));
        await area.CreateAsync(cluster, Block(9));

        Assert.False(CephPool.Of(ceph.Access).TryWrite($"akkaha.heartbeat-{cluster}", 4096, Block(0), Block(3)));
        byte[] expected = [.. Block(1), .. Block(4), .. new byte[18 * 4096], .. Block(2)];
        Assert.Equal(expected, await area.ReadAsync(cluster));
        var ofFeeder = HeartbeatLocation.Open(HeartbeatLocation.Of(ceph.Storage), Real.Time);
        Assert.Equal(expected, await ofFeeder.ReadAsync(cluster));
    }

    [Fact]
    public void A_canary_does_not_overwrite_another_image()
    {
        var image = new RbdImage(ceph.Access, "precious");
        image.TryCreate(4096, [7]);

        Assert.Throws<IOException>(() => CanaryDisk.CreateNew(image));
        Assert.Equal(7, image.Read(1)[0]);
    }

    [Fact]
    public async Task The_pool_is_found_by_the_configuration_and_a_keyring() => Assert.Equal(
        ceph.Access with { Monitors = null },
        Assert.Single(await StorageDiscovery.CephPoolsAsync(ceph.Directory, Real.Tools)));

    private static GuestInstance Instance(RbdImage image) =>
        new(ResourceId.Vm(140), new Boot(Real.Pve1, new BootId("boot-1")), Real.Token(5), [new("ceph", $"rbd:{image}")]);

    private static VmDefinition Guest(int number, RbdImage image) =>
        new(ResourceId.Vm(number), Guid.Empty, [new VmDisk($"rbd:{image}") { Storage = "ceph" }]);

    private static async Task<bool> WriteAsync(Process writer)
    {
        await writer.StandardInput.WriteLineAsync("write 4k 4k");
        while (await writer.StandardOutput.ReadLineAsync().WaitAsync(Real.Patience) is { } line)
        {
            if (line.Contains("wrote") || line.Contains("write failed"))
                return line.Contains("wrote");
        }

        throw new IOException(await writer.StandardError.ReadToEndAsync());
    }

    private async Task<Process> WriterAsync(RbdImage image)
    {
        var path = RbdPath.WithLogin($"rbd:{image}", "ceph", [ceph.Storage]);
        var writer = Process.Start(new ProcessStartInfo("qemu-io", ["--format=raw", "--nocache", path])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        _writers.Add(writer);
        Assert.True(await WriteAsync(writer));
        return writer;
    }

    private RbdImage Image(string name)
    {
        var image = new RbdImage(ceph.Access, name);
        CanaryDisk.CreateNew(image);
        return image;
    }

    private Task<OwnershipOutcome?> StartAsync(string node, VmDefinition guest, int token) =>
        new DiskOwnership(new Boot(new NodeName(node), new BootId("boot-1")), [ceph.Storage], Real.Patience, Real.Time)
        {
            StaleLocks = new StaleRbdLocks([ceph.Storage], Real.Patience, Real.Time, _log.Enqueue),
        }.TakeAsync(guest, Real.Token(token), arrives: false);

    private async Task<string?> ProbeAsync(CephAccess access)
    {
        var probe = StorageProbe.For(ceph.Storage with { Ceph = access }, [], Real.Pve1, Real.Tools, Real.Time);
        return (await probe.ProbeAsync(Real.Patience)).Error;
    }

    private static class CephSession
    {
        public static string Address(nint cluster)
        {
            Assert.Equal(0, GetAddresses(cluster, out var address));
            return Marshal.PtrToStringUTF8(address)!;
        }

        [DllImport("librados.so.2", EntryPoint = "rados_getaddrs")]
        private static extern int GetAddresses(nint cluster, out nint addresses);
    }
}
