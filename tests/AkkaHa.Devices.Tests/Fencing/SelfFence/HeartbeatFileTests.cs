using AkkaHa.Core.Leases;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Devices.Storage;
using AkkaHa.Devices.Storage.Heartbeats;

namespace AkkaHa.Devices.Tests.Fencing.SelfFence;

public sealed class HeartbeatFileTests : IDisposable
{
    private static readonly Guid _id = Guid.AllBitsSet;
    private static readonly Boot _boot = new(Real.Pve1, new BootId("b1"));
    private static readonly byte[] _record = HeartbeatFormat.Record(
        new HeartbeatRecord(_boot, 7, Pulse.Isolated) { AsOf = new(2, 9), Denied = [Real.Pve1], EndedAsOf = new(2, 8) });

    private readonly string _directory = Directory.CreateTempSubdirectory("akkaha-heartbeat").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task An_area_is_created_once_and_a_write_does_not_bring_a_deleted_one_back()
    {
        var records = Directory.CreateDirectory(Path.Combine(_directory, ".akkaha"));
        var area = new FileHeartbeatArea(new StorageDefinition("nfs", StorageType.Dir, _directory, true), Real.Time);
        await area.CreateAsync(_id, HeartbeatFormat.Header(_id));
        await Assert.ThrowsAsync<IOException>(() => area.CreateAsync(_id, HeartbeatFormat.Header(Guid.Empty)));

        await area.WriteAsync(_id, HeartbeatFormat.Offset(slot: 40, copy: 1), _record);

        var image = HeartbeatFormat.Parse((await area.ReadAsync(_id))!);
        Assert.Equal(_id, image.Id);
        Assert.Equal(_record, HeartbeatFormat.Record(image.Copies(40)[1]!));
        Assert.Single(records.GetFiles()).Delete();
        await Assert.ThrowsAsync<IOException>(() => area.WriteAsync(_id, HeartbeatFormat.Offset(1, 0), _record));
        Assert.Null(await area.ReadAsync(_id));
        area.Close();
    }

    [Fact]
    public async Task A_stalled_area_leaves_no_file_open_that_would_block_the_exit_of_the_process()
    {
        var records = Directory.CreateDirectory(Path.Combine(_directory, ".akkaha"));
        var area = new FileHeartbeatArea(new StorageDefinition("nfs", StorageType.Dir, _directory, true), Real.Time);
        await area.CreateAsync(_id, HeartbeatFormat.Header(_id));
        await area.WriteAsync(_id, HeartbeatFormat.Offset(1, 0), _record);
        var file = Assert.Single(records.GetFiles()).FullName;
        bool IsOpen() => new DirectoryInfo("/proc/self/fd").GetFiles().Any(descriptor => descriptor.LinkTarget == file);
        Assert.True(IsOpen());

        area.OnStall();

        Assert.True(SpinWait.SpinUntil(() => !IsOpen(), TimeSpan.FromSeconds(30)));
    }

    [Fact]
    public void Damage_never_hides_a_denial()
    {
        var random = new Random(1);
        for (var round = 0; round < 500; round++)
        {
            byte[] area = [.. HeartbeatFormat.Header(_id), .. _record, .. _record];
            for (var flips = random.Next(1, 4); flips > 0; flips--)
                area[(random.Next(3) * HeartbeatFormat.BlockSize) + random.Next(90)] ^= (byte)random.Next(1, 256);

            var error = Record.Exception(
                () => Assert.Contains(HeartbeatFormat.Parse(area).Records.Values, r => r.Denied.Contains(Real.Pve1)));

            Assert.True(error is null or IOException, error?.ToString());
        }
    }

    [Fact]
    public void A_freeze_file_is_read_back_whole_or_not_at_all()
    {
        var (file, saved) = Saved(needsStorage: true);
        var path = Path.Combine(_directory, "freeze");
        var bytes = File.ReadAllBytes(path);
        Assert.True(saved.Permit!.SaysTheSameAs(file.Load()!.State.Permit!));

        // Version 0.4.0 wrote no checksum. Each later version has appended fields.
        File.Delete(path);
        const int OverrunBytes = 33, HoldBytes = 29;
        int[] earlierLengths = [bytes.Length - OverrunBytes, bytes.Length - OverrunBytes - HoldBytes];
        var random = new Random(1);
        for (var at = 0; at < bytes.Length; at++)
        {
            File.WriteAllBytes(path, bytes[..at]);
            Assert.Equal(earlierLengths.Contains(at), file.Load() is not null);
            if (at == earlierLengths[^1])
                Assert.False(file.Load()!.State.MayHold);
            File.WriteAllBytes(path, [.. bytes[..at], (byte)random.Next(256), .. bytes[(at + 1)..]]);
            Assert.Null(Record.Exception(file.Load));
        }
    }

    [Theory]
    [InlineData("b1", false, true)]
    [InlineData("b1", true, false)]
    [InlineData("b2", false, false)]
    public void A_permit_survives_the_daemon_but_not_a_reboot_or_a_new_watchdog(string boot, bool isArmed, bool survives)
    {
        var (file, _) = Saved(needsStorage: false);
        var settings = new FreezeSettings(_boot with { Id = new(boot) }, LeaseSettings.Default, isArmed, true, default, []);

        var keeper = new FreezeKeeper(settings, file, new StorageHeartbeat([], () => default, () => _id), () => default);

        Assert.Equal((survives, survives), (keeper.KeepsGuests, file.Load() is not null));
    }

    [Fact]
    public void A_new_daemon_gives_its_first_read_a_whole_ttl()
    {
        var (file, _) = Saved(needsStorage: true);
        var settings = new FreezeSettings(_boot, LeaseSettings.Default, true, true, default, []);
        var now = TimeSpan.Zero;
        var keeper = new FreezeKeeper(settings, file, new StorageHeartbeat([], () => now, () => _id), () => now);

        // Without areas, nothing is passed on to a guard.
        for (; keeper.KeepsGuests && now < TimeSpan.FromMinutes(1); now += FreezeKeeper.Interval)
            keeper.Tick(guard: null!);

        Assert.Equal(LeaseSettings.Default.NodeTtl, now);
    }

    [Fact]
    public void The_next_daemon_and_the_feeder_read_the_overrun_and_the_spared_guests()
    {
        var (file, state) = Saved(needsStorage: true);
        var committed = state.Proposed with { Overrun = TimeSpan.FromSeconds(32), Spared = [ResourceId.Vm(100)] };
        var permit = state.Permit! with { Terms = committed, AllowsOverrun = true, Unmanaged = committed.Spared };

        file.Save(new SavedFreeze(state with { Permit = permit }, TimeSpan.Zero, []) { ClusterPorts = [4400, 4401] });

        var saved = file.Load()!;
        Assert.True(permit.SaysTheSameAs(saved.State.Permit!));
        Assert.Equal(state.Proposed, saved.State.Proposed);
        Assert.Equal([4400, 4401], saved.ClusterPorts);
    }

    private (FreezeFile File, FreezeState State) Saved(bool needsStorage)
    {
        var terms = new FreezeTerms(1, needsStorage, LeaseSettings.Default.NodeTtl, [_id])
        {
            HoldLimit = LeaseSettings.Default.HoldLimit,
        };
        var state = new FreezeState(terms).Accept(new(new(_boot, 1), _id, new(2, 3), terms, 1, [ResourceId.Vm(100)]));
        var file = new FreezeFile(_directory);
        Assert.True(file.Save(new SavedFreeze(state, TimeSpan.FromMinutes(1), [_directory])));
        return (file, state);
    }
}
