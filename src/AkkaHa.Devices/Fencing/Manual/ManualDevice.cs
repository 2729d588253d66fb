using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Fencing.Manual;

/// <summary>
/// Fencing by an operator. The device only returns instructions. The operator's confirmation (<c>akkaha fence
/// confirm</c>) is a separate proof, which the CRM commits.
/// </summary>
internal sealed class ManualDevice(string name) : IFenceDevice
{
    public string Name => name;

    public string Kind => "manual";

    public bool ProvesOff => false;

    public bool SwitchesPower => false;

    public Task<PowerReading> StatusAsync(NodeName node, CancellationToken cancellationToken = default) =>
        Task.FromResult(
            PowerReading.Unknown($"{node}: only an operator can confirm that it is off (manual device '{name}')."));

    public Task<FenceOutcome> OffAsync(NodeName node, CancellationToken cancellationToken = default) =>
        Task.FromResult(new FenceOutcome(PowerState.Off, FenceVerdict.Failed, false,
            $"{node} must be powered off manually. Make sure that it has no power, then run: "
            + $"akkaha fence confirm {node} --i-know-it-is-off",
            TimeSpan.Zero));

    public Task<FenceOutcome> OnAsync(NodeName node, CancellationToken cancellationToken = default) =>
        Task.FromResult(new FenceOutcome(
            PowerState.On, FenceVerdict.Failed, false, $"{node} must be powered on manually.", TimeSpan.Zero));
}
