using AkkaHa.Core.Membership;

namespace AkkaHa.Devices.Fencing.SelfFence;

/// <summary>
/// A node that has lost its journal may found or join another cluster. The previous cluster still assumes that the
/// guests die when its own lease expires.
/// </summary>
internal sealed partial class LeaseGuard
{
    private volatile LeaseGrantor? _grantor;
    private volatile string? _otherClusterRefusal;

    /// <inheritdoc />
    public async Task<string?> HoldAsync(TimeSpan until, Configuration grantedBy)
    {
        await _expiryLock.WaitAsync().ConfigureAwait(false);
        try
        {
            var next = grantedBy.ClusterId == Guid.Empty
                ? null
                : new LeaseGrantor(grantedBy.ClusterId, [.. grantedBy.Voters.Keys]);
            // A disarmed cluster does not rely on leases.
            _otherClusterRefusal = next is not null && LeaseFreeSince is null
                && _grantor?.LeftBehind(Boot.Node, next) is { IsEmpty: false } left
                ? $"{Boot.Node} was in another cluster. It takes no new lease until the old one and its guests have ended: {string.Join(", ", left)} may start them elsewhere."
                : null;
            if (_otherClusterRefusal is { } why
                && (_bootTime() < Until
                    || !(await CloseAsync("this node is in another cluster now").ConfigureAwait(false)).AllDead))
                return why;
            _otherClusterRefusal = null;
            _grantor = next ?? _grantor;
            return await ApplyLeaseAsync(until).ConfigureAwait(false);
        }
        finally
        {
            _expiryLock.Release();
        }
    }
}
