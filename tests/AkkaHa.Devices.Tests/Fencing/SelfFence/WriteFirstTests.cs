using AkkaHa.Core.Leases;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Devices.Storage.Heartbeats;

namespace AkkaHa.Devices.Tests.Fencing.SelfFence;

/// <summary>The feeder's heartbeat, which shares its I/O with the daemon's, on areas that answer at once.</summary>
[Trait("Tier", "Quick")]
public sealed class WriteFirstTests : IDisposable
{
    private static readonly TimeSpan _ttl = LeaseSettings.Default.NodeTtl;

    private readonly string _directory = Directory.CreateTempSubdirectory("akkaha-heartbeat").FullName;
    private readonly Area[] _areas = [new("one"), new("two")];
    private readonly FreezeFile _file;
    private readonly FreezeState _state;
    private readonly DaemonStandIn _standIn;
    private TimeSpan _now = TimeSpan.FromSeconds(10);
    private TimeSpan? _until;

    public WriteFirstTests()
    {
        var terms = new FreezeTerms(1, NeedsStorage: true, _ttl, [.. _areas.Select(area => area.Id)]);
        var session = new Session(new(Real.Pve1, new BootId("b1")), 1);
        _state = new FreezeState(terms).Accept(new(session, Guid.AllBitsSet, new(2, 3), terms, 1, []));
        _file = new FreezeFile(_directory);
        Save(_state);
        _standIn = new(_file, name => _areas.Single(area => area.Storage == name), () => _now, until => _until = until);
    }

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public void The_first_heartbeat_writes_every_area_and_extends_the_guests()
    {
        Tick();

        Assert.Equal(_now + _ttl, _until);
        Assert.All(_areas, area => Assert.Equal(Pulse.DaemonDown, Assert.Single(area.Image.Records.Values).Pulse));
    }

    [Fact]
    public void An_area_that_can_only_be_read_extends_nothing()
    {
        Tick();
        var before = _until;
        _areas[1].Write = () => Task.FromException(new IOException("no space left"));

        Tick();

        Assert.Equal(before, _until);
    }

    [Fact]
    public void A_late_write_extends_only_from_its_start()
    {
        Tick();
        var late = new TaskCompletionSource();
        _areas[1].Write = () => late.Task;
        Tick();
        var (started, before) = (_now, _until);
        Tick();
        Assert.Equal(before, _until);

        late.SetResult();

        Assert.True(SpinWait.SpinUntil(() => _until != before, Real.Patience));
        Assert.Equal(started + _ttl, _until);
    }

    [Fact]
    public void A_denial_is_read_while_a_write_hangs()
    {
        Tick();
        _areas[0].Write = () => new TaskCompletionSource().Task;
        Tick();
        var denial = new HeartbeatRecord(new(new("pve2"), new("b2")), 1, Pulse.Leased) { AsOf = new(2, 4) };
        _areas[0].Put(HeartbeatFormat.Offset(2, 0), HeartbeatFormat.Record(denial with { Denied = [Real.Pve1] }));

        Tick();

        Assert.Equal(denial.AsOf, _standIn.Load()!.State.DeniedAsOf);
    }

    [Fact]
    public void A_drill_silences_the_heartbeat_until_it_ends()
    {
        _standIn.Silence(TimeSpan.FromSeconds(2));

        Tick();
        Assert.All(_areas, area => Assert.Empty(area.Image.Records));
        Tick();
        Assert.All(_areas, area => Assert.NotEmpty(area.Image.Records));
    }

    [Fact]
    public void A_torn_block_is_told_from_an_empty_one()
    {
        _areas[0].Put(HeartbeatFormat.Offset(2, HeartbeatImage.FeederCopy), [1, 2, 3]);

        Assert.Equal([2], _areas[0].Image.SlotsWrittenSince(_areas[0].Image));
    }

    [Fact]
    public void Terms_that_write_first_are_saved_in_a_version_that_older_programs_refuse()
    {
        var proposed = _state.Propose(_state.Proposed with { WritesFirst = true });
        var committed = proposed.Accept(proposed.Permit! with { Terms = proposed.Proposed, AsOf = new(2, 4) });

        foreach (var (state, version) in new[] { (_state, 1), (proposed, 2), (committed, 2) })
        {
            Save(state);
            var loaded = _file.Load()!.State;
            Assert.Equal((state.Proposed, state.Permit!.Terms), (loaded.Proposed, loaded.Permit!.Terms));
            Assert.Equal(version, BitConverter.ToInt32(File.ReadAllBytes(Path.Combine(_directory, "freeze"))));
        }
    }

    private void Save(FreezeState state) =>
        Assert.True(_file.Save(new(state, TimeSpan.FromMinutes(1), [.. _areas.Select(area => area.Storage)])));

    private void Tick()
    {
        _now += AreaHistory.Interval;
        _standIn.Tick(daemonHeardAt: TimeSpan.Zero);
    }

    private sealed class Area : IHeartbeatArea
    {
        private readonly byte[] _bytes = new byte[8 * HeartbeatFormat.BlockSize];

        public Area(string storage)
        {
            Storage = storage;
            Put(0, HeartbeatFormat.Header(Id));
        }

        public Guid Id { get; } = Guid.NewGuid();

        public string Storage { get; }

        /// <summary>What precedes each write.</summary>
        public Func<Task> Write { get; set; } = () => Task.CompletedTask;

        public HeartbeatImage Image => HeartbeatFormat.Parse(_bytes);

        public void Put(long offset, byte[] block) => block.CopyTo(_bytes, offset);

        public Task<byte[]?> ReadAsync(Guid cluster) => Task.FromResult<byte[]?>([.. _bytes]);

        public Task CreateAsync(Guid cluster, byte[] header) => throw new InvalidOperationException();

        public async Task WriteAsync(Guid cluster, long offset, byte[] block)
        {
            await Write();
            Put(offset, block);
        }

        public void Close()
        {
        }
    }
}
