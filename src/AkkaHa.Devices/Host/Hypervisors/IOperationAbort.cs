using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;

namespace AkkaHa.Devices.Host.Hypervisors;

/// <summary>A driver or VM host that can end the jobs which keep a guest from migrating.</summary>
internal interface IOperationAbort
{
    /// <summary>Aborts the guest's backup or block job, as a stop would. The guest keeps running.</summary>
    /// <returns>What was aborted; null if nothing was.</returns>
    Task<GuestOperation?> AbortOperationAsync(ResourceId id);
}
