using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Host.Hypervisors;

/// <summary>A driver or VM host whose guests pause on I/O errors.</summary>
internal interface IDiskErrorRecovery
{
    /// <summary>Resumes a guest if, when asked now, an I/O error is what keeps it paused. It never kills one.</summary>
    /// <returns>Why that failed; otherwise null.</returns>
    Task<string?> RetryIoAsync(ResourceId id, CancellationToken cancellationToken);
}
