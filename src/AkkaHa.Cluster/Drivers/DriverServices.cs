using System.Collections.Immutable;
using AkkaHa.Cluster.Events;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Host.Migration;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Storage;
using AkkaHa.Devices.Storage.Fingerprints;

namespace AkkaHa.Cluster.Drivers;

/// <summary>Gives the drivers' background work access to the cluster, across restarts of the actor system.</summary>
/// <param name="Self">This node.</param>
/// <param name="Storages">Its storages.</param>
/// <param name="Ask">Sends an operator's message to its gateway.</param>
/// <param name="Record">Records an event.</param>
/// <param name="Time">The clock.</param>
internal sealed record DriverContext(
    NodeName Self,
    IReadOnlyCollection<StorageDefinition> Storages,
    Func<object, TimeSpan, CancellationToken, Task<object>> Ask,
    Action<RecordEvent> Record,
    TimeProvider Time)
{
    /// <summary>Whether the cluster is armed. While it is disarmed, drivers track changes but make none.</summary>
    public Func<bool> IsArmed { get; init; } = () => true;

    /// <summary>Where its replica of the state log is; null if that is not on a disk.</summary>
    public string? DataDirectory { get; init; }
}

/// <summary>Runs a node's background work for its drivers: replication and readiness checks.</summary>
internal sealed class DriverServices : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly List<DefinitionSync> _syncs;
    private readonly List<ISharedDefinitions> _shared;
    private readonly List<PlatformMonitor> _platforms;
    private readonly ReadinessMonitor _readiness;
    private readonly StandbyMonitor _standby;
    private readonly FingerprintMonitor _disks;
    private readonly ReplacedImageMonitor _images;
    private readonly PortMonitor _ports;
    private readonly ClaimRelease _claims;
    private readonly List<IDriverReports> _reports;
    private readonly NodeName _self;
    private readonly Task _running;

    public DriverServices(DriverContext node, IHypervisor drivers, VmHost host, DiskFingerprinter fingerprinter)
    {
        (_self, _reports) = (node.Self, [.. DriverSet.Members(drivers).OfType<IDriverReports>()]);
        _shared = [.. DriverSet.Members(drivers).Select(driver => driver.Definitions).OfType<ISharedDefinitions>()];
        _platforms = _shared.ConvertAll(platform => new PlatformMonitor(node, platform));
        _disks = new FingerprintMonitor(fingerprinter);
        _readiness = new ReadinessMonitor(
            node, host, _disks, DriverSet.Members(drivers).OfType<ILiveMoveCheck>().FirstOrDefault())
        {
            IsPlatformDown = () => PlatformProblems.Any(problem => problem.Guest is null),
            IsInDoubt = id => _reports.Exists(driver => driver.IsInDoubt(id)),
        };
        var reporting = DriverSet.Members(drivers).Where(driver => driver is IDriverReports)
            .ToDictionary(driver => driver.Kind, driver => (IDriverReports)driver);
        _standby = new StandbyMonitor(node, reporting, () => _readiness.Guests);
        _images = new ReplacedImageMonitor(node, host.ReplacedImages, () => _readiness.Guests);
        var ports = new PortRepair([.. DriverSet.Members(drivers).OfType<IGuestPorts>()], new BridgePorts());
        _ports = new PortMonitor(node, ports, () => _readiness.Guests);
        _claims = new ClaimRelease(() => _readiness.Guests, host.ReleaseDisksAsync, node.Time);
        _syncs =
        [
            .. from driver in DriverSet.Members(drivers)
               where driver.Definitions is not null
               select new DefinitionSync(node, driver.Kind, driver.Definitions!),
        ];
        _running = drivers is NoHypervisor
            ? _standby.RunAsync(_stop.Token)
            : Task.WhenAll(
            [
                .. _syncs.Select(sync => sync.RunAsync(_stop.Token)),
                .. _platforms.Select(platform => platform.RunAsync(_stop.Token)),
                _readiness.RunAsync(_stop.Token),
                _standby.RunAsync(_stop.Token),
                _images.RunAsync(_stop.Token),
                _ports.RunAsync(_stop.Token),
                _claims.RunAsync(_stop.Token),
            ]);
    }

    /// <inheritdoc cref="NodeReport.CannotRun" />
    public ImmutableSortedDictionary<ResourceId, string> CannotRun => _readiness.CannotRun;

    /// <inheritdoc cref="NodeReport.Standby" />
    public StandbyStatus Standby => _standby.Status with
    {
        Doubts = _readiness.Doubts,
        Lacks = _reports.SelectMany(driver => driver.Lacks).ToImmutableSortedDictionary(),
        Unjudged = _reports.SelectMany(driver => driver.Unjudged).ToImmutableSortedDictionary(),
        CheckAge = _readiness.CheckAge,
    };

    /// <inheritdoc cref="NodeReport.CannotReceive" />
    public ImmutableSortedDictionary<ResourceId, string> CannotReceive => _readiness.CannotReceive;

    /// <inheritdoc cref="NodeReport.Disks" />
    public ImmutableSortedDictionary<ResourceId, GuestDisks> Disks => _disks.Disks;

    /// <summary>A hypervisor that is down is one problem, instead of one for each guest that it affects.</summary>
    public IEnumerable<Problem> Problems
    {
        get
        {
            var problems = PlatformProblems.Select(problem => problem.Guest is { } guest
                ? new Problem(ProblemKinds.NoFailover, $"{guest}", problem.Text) { Node = _self }
                : new Problem(ProblemKinds.HypervisorDown, _self.Value, problem.Text) { Node = _self }).ToList();
            problems.AddRange(_standby.Outages);
            var isDown = problems.Exists(problem => problem.Kind == ProblemKinds.HypervisorDown);
            problems.AddRange(_images.Problems.Concat(_ports.Problems).Concat(_shared.SelectMany(s => s.Problems)));
            return isDown ? problems : [.. problems, .. _standby.FailedTrials, .. _syncs.SelectMany(s => s.Problems)];
        }
    }

    private IEnumerable<PlatformProblem> PlatformProblems => _platforms.SelectMany(platform => platform.Problems);

    public Task AwaitReleaseAsync(ResourceId id) =>
        Task.WhenAll(_syncs.Select(sync => sync.AwaitReleaseAsync(id)).Append(_claims.ReleaseAsync(id)));

    /// <inheritdoc cref="ISharedDefinitions.SendDisksAsync" />
    public Task SendDisksAsync(Action<string> warn, CancellationToken cancellationToken) =>
        Task.WhenAll(_shared.Select(platform => platform.SendDisksAsync(warn, cancellationToken)));

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
    }
}
