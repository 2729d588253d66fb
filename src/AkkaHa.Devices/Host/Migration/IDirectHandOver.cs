using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Devices.Hypervisors;

namespace AkkaHa.Devices.Host.Migration;

/// <summary>The target's part in <see cref="SourceLeft"/>.</summary>
internal interface IDirectHandOver
{
    /// <summary>
    /// Resumes a guest that has arrived, if the gate is open. It writes no owner record, because the guest would stay
    /// paused until the storage responds.
    /// </summary>
    Task<StartOutcome> ResumeAsync(VmDefinition definition, Token token, CancellationToken cancellationToken);
}
