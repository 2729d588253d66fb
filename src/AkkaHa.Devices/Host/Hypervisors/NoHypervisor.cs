using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors;

namespace AkkaHa.Devices.Host.Hypervisors;

/// <summary>An arbiter's hypervisor: it runs no guests, and refuses to start any.</summary>
internal sealed class NoHypervisor(NodeName node) : IHypervisor
{
    public string Kind => "none";

    public Task<HypervisorCapabilities> CapabilitiesAsync(CancellationToken cancellationToken = default) =>
        Task.FromResult(new HypervisorCapabilities(LiveMigration: false, AcpiShutdown: false, "none (arbiter)")
        {
            Machine = NodeReport.NoGuests,
            Cpu = NodeReport.NoGuests,
        });

    public Task<StartOutcome> SpawnPausedAsync(
        VmDefinition definition, Token token, CancellationToken cancellationToken = default) =>
        Task.FromResult(Refused(definition.Id));

    public Task<StartOutcome> ContinueAsync(ResourceId id, CancellationToken cancellationToken = default) =>
        Task.FromResult(Refused(id));

    public Task<StopOutcome> StopAsync(ResourceId id, TimeSpan timeout, CancellationToken cancellationToken = default) =>
        Task.FromResult(Gone(id));

    public Task<StopOutcome> KillAsync(ResourceId id, CancellationToken cancellationToken = default) =>
        Task.FromResult(Gone(id));

    public Task<IReadOnlyList<RunningGuest>> ListAsync(CancellationToken cancellationToken = default) =>
        Task.FromResult<IReadOnlyList<RunningGuest>>([]);

    public IDisposable Watch(Action<GuestExit> onExit) => Subscription.None;

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private StartOutcome Refused(ResourceId id) =>
        new(StartVerdict.Failed, $"{id} cannot start on {node}: it is an arbiter and runs no guests.");

    private StopOutcome Gone(ResourceId id) =>
        new(StopVerdict.NotRunning, $"{id} does not run on {node}, which is an arbiter.");
}
