using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.Node;
using AkkaHa.Core.State;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Host.Standby;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Cluster.Drivers;

/// <summary>Keeps checking whether this node could start any guest at all, and vote.</summary>
/// <param name="node">This node.</param>
/// <param name="drivers">Its drivers by name.</param>
/// <param name="guests">The committed guests.</param>
internal sealed class StandbyMonitor(
    DriverContext node, IReadOnlyDictionary<string, IDriverReports> drivers, Func<ImmutableList<ResourceRecord>> guests)
{
    private static readonly TimeSpan _poll = TimeSpan.FromSeconds(10);

    // An update changes the host for a while, and a trial in the middle of it proves nothing.
    private static readonly TimeSpan _settle = TimeSpan.FromSeconds(2);

    // A trial waits for real starts, which need the CPUs and the hypervisor. The wait is limited, because the trial
    // may explain why a start hangs.
    private static readonly TimeSpan _yieldToStarts = TimeSpan.FromMinutes(1);

    private ImmutableSortedDictionary<string, TrialHistory> _trials = drivers.Keys
        .Where(name => drivers[name].Trial is not null)
        .ToImmutableSortedDictionary(name => name, name => new TrialHistory(name), StringComparer.Ordinal);

    private StandbyStatus _found = StandbyStatus.None;
    private DateTimeOffset _lastFailedStart;
    private TimeSpan _lastQuiet = node.Time.GetElapsedTime(0);

    public DeviceThread Thread { get; init; } = new("standby-check");

    /// <inheritdoc cref="WriteProbe.Failure" />
    public Func<string, string?> WriteFailure { get; init; } = WriteProbe.Failure;

    public StandbyStatus Status => _found with { Proofs = [.. _trials.Values.Select(trials => trials.Proof(Now))] };

    /// <summary>A hypervisor that is down is one problem, which explains a failed trial too.</summary>
    public IEnumerable<Problem> Outages =>
        drivers.Values.Select(driver => driver.Outage).OfType<string>().Select(
            text => new Problem(ProblemKinds.HypervisorDown, node.Self.Value, text) { Node = node.Self });

    public IEnumerable<Problem> FailedTrials =>
        from proof in Status.Proofs
        where proof.Failure is not null
        let text = $"{node.Self} cannot start guests with {proof.Driver}: {proof.Failure}"
        select new Problem(ProblemKinds.CannotStart, node.Self.Value, text) { Node = node.Self };

    private bool IsStarting => guests().Exists(guest => guest.Actual == ActualState.Starting);

    private TimeSpan Now => node.Time.GetElapsedTime(0);

    public async Task RunAsync(CancellationToken stop)
    {
        // One loop for each, since a trial can hang for as long as its timeout.
        Task[] loops =
        [
            RepeatAsync(CheckHostAsync, stop),
            .. _trials.Keys.Select(name => RepeatAsync(token => TryAsync(name, drivers[name].Trial!, token), stop)),
        ];
        await Task.WhenAll(loops).ConfigureAwait(false);
    }

    private async Task RepeatAsync(Func<CancellationToken, Task> check, CancellationToken stop)
    {
        while (true)
        {
            try
            {
                await check(stop).ConfigureAwait(false);
            }
            catch (Exception e) when (e is not OutOfMemoryException && !stop.IsCancellationRequested)
            {
                // The platform is down or the host is slow. The last result stays, and ages.
            }

            await Task.Delay(_poll, node.Time, stop).ConfigureAwait(false);
        }
    }

    private async Task CheckHostAsync(CancellationToken stop)
    {
        var all = guests();
        if (!IsStarting)
            _lastQuiet = Now;
        await Thread.RunAsync(Check, _poll, node.Time, stop).ConfigureAwait(false);

        StandbyStatus Check()
        {
            var cannotVote = node.DataDirectory is { } data && WriteFailure(data) is not null;
            _found = _found with { CannotVote = cannotVote };
            var here = all.Where(guest => guest.Occupies(node.Self))
                .Select(guest => guest.Definition).ToList();
            var supplies = drivers.Values.SelectMany(driver => driver.Supplies(here));
            return _found = _found with { Supplies = supplies.ToImmutableSortedDictionary(StringComparer.Ordinal) };
        }
    }

    private async Task TryAsync(string driver, IStartTrial trial, CancellationToken stop)
    {
        string? Unwritable() => trial.Directories().Select(WriteFailure).OfType<string>().FirstOrDefault();
        Task<(string? Unwritable, string Conditions)> InspectAsync() =>
            Thread.RunAsync(() => (Unwritable(), trial.Conditions()), _poll, node.Time, stop);

        var found = await InspectAsync().ConfigureAwait(false);
        // A start that has failed here may be the first sign of a fault of this host.
        var failedAt = guests().Where(guest => guest.FailedNodes.Contains(node.Self)).Max(guest => guest.FailedAt);
        _lastFailedStart = failedAt > _lastFailedStart ? failedAt.Value : _lastFailedStart;
        var (history, conditions) = (_trials[driver], $"{found} {_lastFailedStart.UtcTicks}");
        if (!history.IsDue(conditions, Now))
            return;
        var failure = found.Unwritable;
        if (failure is null)
        {
            await Task.Delay(_settle, node.Time, stop).ConfigureAwait(false);
            var yields = IsStarting && Now - _lastQuiet < _yieldToStarts;
            if (yields || await InspectAsync().ConfigureAwait(false) != found)
                return;
            failure = await trial.RunAsync(stop).ConfigureAwait(false);
        }

        var next = history.After(conditions, failure?.TrimEnd('.'), Now);
        ImmutableInterlocked.Update(ref _trials, trials => trials.SetItem(driver, next));
    }
}
