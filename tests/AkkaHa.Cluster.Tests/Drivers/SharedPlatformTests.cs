using AkkaHa.Cluster.Drivers;
using AkkaHa.Cluster.Events;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.State;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Tests.Drivers;

public sealed class SharedPlatformTests
{
    private static readonly NodeName _self = new("pve1");
    private static readonly NodeName _other = new("pve2");

    private readonly Clock _clock = new();
    private readonly Platform _platform = new();
    private readonly List<Submit> _submitted = [];
    private readonly List<RecordEvent> _events = [];

    private AkkaHa.Cluster.Drivers.DriverContext Context => new(_self, [], Accept, _events.Add, _clock);

    [Fact]
    public async Task Two_nodes_that_both_claim_a_stopped_guest_retry_only_after_a_delay()
    {
        var (sync, guest) = (new GuestSync(Context, _platform), StoppedOn(_other));

        await Step(sync, guest);
        await Step(sync, guest);
        Assert.IsType<MoveResource>(Assert.Single(_submitted).Command);

        _clock.Seconds += 10;
        await Step(sync, guest);
        Assert.Equal(2, _submitted.Count);
    }

    [Fact]
    public async Task An_update_that_an_older_CRM_has_stored_in_part_is_not_repeated_at_once()
    {
        var (sync, guest) = (new GuestSync(Context, _platform), StoppedOn(_self));
        _platform.Startup = new(1, TimeSpan.Zero, null);

        await Step(sync, guest);
        var stored = guest.Definition.Driver! with { Revision = 1 };
        guest = guest with { Definition = guest.Definition with { Driver = stored } };
        await Step(sync, guest);
        Assert.Single(_submitted);

        _platform.Startup = new(2, TimeSpan.Zero, null);
        await Step(sync, guest);
        Assert.Equal(2, _submitted.Count);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("Its usb0 is a device of one host.")]
    public async Task A_surviving_node_frees_a_guest_that_is_no_longer_bound_to_its_dead_node(string? stillBound)
    {
        var guest = StoppedOn(_other);
        var bound = guest.Definition.Driver! with { BoundBecause = "Its disk is on an unknown storage." };
        guest = guest with { Definition = guest.Definition with { Driver = bound } };
        (_platform.IsHere, _platform.BoundBecause) = (false, stillBound);

        await Step(new GuestSync(Context, _platform), guest, needsReview: true);

        Assert.Equal(
            stillBound is null ? [bound with { BoundBecause = null, Revision = 1 }] : [],
            _submitted.Select(submit => ((SetResource)submit.Command).Definition.Driver));
    }

    private static ResourceRecord StoppedOn(NodeName node) => new(
        new(ResourceId.Vm(100), Guid.Empty, "", 1, 1, []) { Driver = new(DriverDefinition.Proxmox) { Source = node } },
        RequestedState.Stopped, ActualState.Stopped)
    {
        LastNode = node,
    };

    private static async Task Step(GuestSync sync, ResourceRecord guest, bool needsReview = false)
    {
        sync.Step(guest, isFresh: true, needsReview, default);
        while (sync.IsBusy)
            await Task.Yield();
        Assert.Null(sync.Problem);
    }

    private Task<object> Accept(object message, TimeSpan timeout, CancellationToken stop)
    {
        _submitted.Add((Submit)message);
        return Task.FromResult(message);
    }

    private sealed class Clock : TimeProvider
    {
        public long Seconds { get; set; }

        public override long TimestampFrequency => 1;

        public override long GetTimestamp() => Seconds;
    }

    /// <summary>A platform that has every guest on this node.</summary>
    private sealed class Platform : ISharedDefinitions, IDefinitionReview
    {
        public bool IsHere { get; set; } = true;

        public string? BoundBecause { get; set; }

        public List<PlatformProblem> Problems { get; } = [];

        public PlatformStartup? Startup { get; set; }

        public Task<IReadOnlyList<PlatformProblem>> InspectAsync(CancellationToken cancellationToken) =>
            Task.FromResult<IReadOnlyList<PlatformProblem>>(Problems);

        public Task<PlatformStatus?> ObserveAsync(
            ResourceId id, RequestedState requested, CancellationToken cancellationToken) =>
            Task.FromResult<PlatformStatus?>(new(Exists: true, IsHere, false, false));

        public Task<bool> IsCurrentAsync(ResourceId id, PlatformStatus status, CancellationToken cancellationToken) =>
            Task.FromResult(true);

        public Task<ResourceDefinition?> ReadAsync(
            ResourceDefinition committed, bool isStopped, CancellationToken cancellationToken) =>
            Task.FromResult<ResourceDefinition?>(
                committed with { Driver = committed.Driver! with { Startup = Startup } });

        public Task<ResourceDefinition?> ReviewAsync(ResourceDefinition committed) =>
            Task.FromResult<ResourceDefinition?>(
                committed with { Driver = committed.Driver! with { BoundBecause = BoundBecause } });

        public Task FetchAsync(ResourceId id, CancellationToken cancellationToken) => Task.CompletedTask;

        public Task DefineAsync(
            ResourceDefinition committed, CancellationToken cancellationToken) => Task.CompletedTask;

        public Task<string?> UndefineAsync(ResourceDefinition committed, CancellationToken cancellationToken) =>
            Task.FromResult<string?>(null);

        public Task<IReadOnlyList<string>> ReleaseAsync(
            IReadOnlyList<ResourceDefinition> owned, CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        public void Know(FenceEvidence evidence) => throw new NotSupportedException();

        public void Know(IReadOnlyList<ResourceDefinition> committed) => throw new NotSupportedException();
    }
}
