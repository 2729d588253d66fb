using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Fencing;
using static AkkaHa.Devices.Tests.Fencing.ImitatedArray;

namespace AkkaHa.Devices.Tests.Fencing;

[Trait("Tier", "Quick")]
public sealed class UnfencingTests : IDisposable
{
    private readonly ImitatedArray _array = new();
    private readonly FastTime _time = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly Unfencing _unfencing;
    private ImmutableSortedDictionary<NodeName, ImmutableList<ImmutableList<IFenceDevice>>> _levels = null!;
    private volatile string _warning = "";
    private volatile bool _isEmpty = true;
    private volatile bool _isStarting;
    private volatile bool _getsLeases = true;
    private int _changes;

    public UnfencingTests()
    {
        Configure("a, b");
        var host = new UnfencedHost(
            () => _levels, () => Task.FromResult(_isEmpty), () => _isStarting, () => _time.GetElapsedTime(0),
            () => _getsLeases ? TimeSpan.MaxValue : TimeSpan.Zero);
        _unfencing = new(BootOf(Self), host, _time, text => _warning = text, () => Interlocked.Increment(ref _changes));
    }

    public void Dispose()
    {
        _stop.Cancel();
        _stop.Dispose();
    }

    [Fact]
    public async Task An_added_LUN_is_reserved_only_when_the_other_node_has_a_key_on_it()
    {
        _array.B.State = "";
        Configure("a");
        Assert.Null(await AdmitAndStartAsync());

        Configure("a, b");
        await WarnsAsync("b is not reserved, because that would cut off pve2");
        Assert.Null(await StartAsync());
        Assert.Equal("1", _array.B.State);

        _isEmpty = false;
        _array.B.State = "12";
        await ReachesAsync("R12");
    }

    [Fact]
    public async Task A_lost_reservation_is_reported_and_the_key_returns_when_the_node_is_empty()
    {
        Assert.Null(await AdmitAndStartAsync());

        (_isEmpty, _array.B.State) = (false, "2");
        await WarnsAsync("it has no key on b");
        Assert.Null(await StartAsync());
        Assert.Equal(("2", 1), (_array.B.State, _changes));

        _isEmpty = true;
        await ReachesAsync("R12");
        await Real.EventuallyAsync(() => _changes, count => count == 2, "the end of the problem");
    }

    [Fact]
    public async Task A_node_with_guests_and_without_a_key_on_a_reserved_LUN_starts_nothing()
    {
        (_isEmpty, _array.B.State) = (false, "R2");

        Assert.Contains("it has no key on b", await AdmitAndStartAsync());
        Assert.Equal("R2", _array.B.State);
    }

    [Theory]
    [InlineData(false, false, "it has not registered its key on b")]
    [InlineData(true, true, "it has no key on b")]
    public async Task A_removed_key_does_not_return_without_a_lease_or_during_a_start(
        bool getsLeases, bool isStarting, string warning)
    {
        Assert.Null(await AdmitAndStartAsync());

        (_getsLeases, _isStarting, _array.B.State) = (getsLeases, isStarting, "R2");

        await WarnsAsync(warning);
        Assert.Equal("R2", _array.B.State);
    }

    [Fact]
    public async Task A_start_needs_a_lease_from_after_the_registration()
    {
        _getsLeases = false;

        Assert.Contains("no lease since", await AdmitAndStartAsync());
    }

    [Fact]
    public async Task A_key_counts_that_the_target_has_registered_despite_an_error()
    {
        _array.B.State = "2";
        _array.Intercept = command =>
        {
            if (!command.Arguments.Contains("--register-ignore") || command.Arguments[^1] != "b")
                return null;
            _array.B.State = "12";
            return Result(2, "PR out: command failed");
        };

        Assert.Null(await AdmitAndStartAsync());
        Assert.Equal(("R12", ""), (_array.B.State, _warning));
    }

    [Fact]
    public async Task A_start_does_not_wait_for_a_LUN_that_hangs()
    {
        _array.B.State = "";
        Assert.Null(await AdmitAndStartAsync());
        var (hangs, answers) = (new TaskCompletionSource(), new TaskCompletionSource());
        _array.Delay = command =>
        {
            if (command.Arguments is not ["-i", "-k", "-d", "a"])
                return Task.CompletedTask;
            hangs.TrySetResult();
            return answers.Task;
        };
        await hangs.Task.WaitAsync(Real.Patience, Real.Time);

        Assert.Null(await StartAsync().WaitAsync(Real.Patience, Real.Time));
        answers.SetResult();
    }

    [Fact]
    public async Task A_mistyped_LUN_stops_neither_starts_nor_the_other_LUNs()
    {
        _array.B.State = "R2";
        Configure("typo b");

        Assert.Null(await AdmitAndStartAsync());
        Assert.Equal("R12", _array.B.State);
        Assert.Contains("could not read typo", _warning);
    }

    private static Boot BootOf(NodeName node) => new(node, new BootId("boot"));

    private void Configure(string luns)
    {
        var device = _array.Device(Settings(luns: luns));
        _levels = new[] { Self, Other }.ToImmutableSortedDictionary(
            node => node, ImmutableList<ImmutableList<IFenceDevice>> (_) => [[device]]);
    }

    private Task<string?> AdmitAndStartAsync()
    {
        var nodes = new[] { Self, Other }.ToImmutableSortedDictionary(
            node => node,
            node => new NodeRecord(node, "", NodeCondition.Online)
            {
                Admitted = BootOf(node),
                Session = new(BootOf(node), 1),
            });
        _unfencing.Follow(ClusterState.Empty with { Nodes = nodes });
        _ = _unfencing.RetryAsync(_stop.Token);
        return StartAsync();
    }

    private Task<string?> StartAsync() => _unfencing.RefusalAsync(0, _stop.Token);

    private Task<string> WarnsAsync(string text) => Real.EventuallyAsync(
        () => _warning, warning => warning.Contains(text, StringComparison.Ordinal), text);

    private Task<string> ReachesAsync(string state) =>
        Real.EventuallyAsync(() => _array.B.State, found => found == state, state);

    /// <summary>Runs a thousand times as fast.</summary>
    private sealed class FastTime : TimeProvider
    {
        private const int Factor = 1000;

        public override long TimestampFrequency => Real.Time.TimestampFrequency / Factor;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            Real.Time.CreateTimer(callback, state, dueTime / Factor, period);
    }
}
