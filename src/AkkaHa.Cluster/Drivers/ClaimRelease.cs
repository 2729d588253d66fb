using System.Collections.Concurrent;
using System.Collections.Immutable;
using AkkaHa.Cluster.Lrm;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Hypervisors;

namespace AkkaHa.Cluster.Drivers;

/// <summary>
/// Gives up the cluster's claims on the disks of removed guests, so that another cluster can start them. Every node
/// tries, since the guest's own may be down.
/// </summary>
internal sealed class ClaimRelease(
    Func<ImmutableList<ResourceRecord>> guests, Func<VmDefinition, Task> release, TimeProvider time)
{
    private static readonly TimeSpan Poll = TimeSpan.FromSeconds(3);

    private readonly ConcurrentDictionary<ResourceId, ResourceDefinition> _claimed = new();

    public async Task RunAsync(CancellationToken stop)
    {
        while (true)
        {
            await Task.Delay(Poll, time, stop).ConfigureAwait(false);
            var managed = guests().Where(guest => !guest.Removed).ToDictionary(guest => guest.Id);
            foreach (var guest in managed.Values)
                _claimed[guest.Id] = guest.Definition;
            foreach (var id in _claimed.Keys.Where(id => !managed.ContainsKey(id)))
                await ReleaseAsync(id).ConfigureAwait(false);
        }
    }

    /// <summary>Releases a guest that is known to be removed, without waiting for the next poll.</summary>
    public async Task ReleaseAsync(ResourceId id)
    {
        if (!_claimed.TryGetValue(id, out var guest))
            return;
        try
        {
            await release(VmDefinitions.Of(guest)).ConfigureAwait(false);
            _claimed.TryRemove(id, out _);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or TimeoutException)
        {
            // The storage's probe reports that, and the next poll tries again.
        }
    }
}
