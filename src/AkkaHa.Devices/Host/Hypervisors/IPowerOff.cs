using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Host.Hypervisors;

/// <summary>A driver whose platform does more for an operator's hard stop than end the guest's process.</summary>
internal interface IPowerOff
{
    /// <summary>Has the platform stop the guest without a shutdown. That may fail, so a kill must follow.</summary>
    Task PowerOffAsync(ResourceId id, CancellationToken cancellationToken);
}
