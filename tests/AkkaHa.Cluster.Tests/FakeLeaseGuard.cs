using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing.SelfFence;

namespace AkkaHa.Cluster.Tests;

/// <summary>A lease guard that records its calls.</summary>
internal sealed class FakeLeaseGuard : ILeaseGuard
{
    public Boot Boot { get; init; } = TestNode.Session.Boot;

    public LeaseTerms Terms { get; private set; } = new(TimeSpan.FromSeconds(10), TimeSpan.Zero, IsArmed: false);

    public TimeSpan Until { get; private set; }

    public string? Problem { get; set; }

    public bool IsRetired { get; private set; }

    public bool IsTakenOver { get; private set; }

    public Configuration? GrantedBy { get; private set; }

    public Task<string?> HoldAsync(TimeSpan until, Configuration? grantedBy = null)
    {
        (GrantedBy, Until) = (grantedBy, until);
        return Task.FromResult(Problem);
    }

    public long? LeaseFreeSince { get; private set; }

    public long ArmedAt { get; private set; } = -1;

    public Task<string?> GoLeaseFreeAsync(long disarming)
    {
        LeaseFreeSince = disarming;
        return Task.FromResult(Problem);
    }

    public Task<string?> ArmAsync(long index)
    {
        (LeaseFreeSince, ArmedAt) = (null, index);
        return Task.FromResult(Problem);
    }

    public Task<string?> TakeOverAsync()
    {
        (Until, IsTakenOver) = (TimeSpan.Zero, Problem is null);
        return Task.FromResult(Problem);
    }

    public Task<string?> PrepareRestartAsync(TimeSpan ttl)
    {
        Terms = Terms with { NodeTtl = ttl, RestartsAt = TimeSpan.FromSeconds(1000) };
        return Task.FromResult(Problem);
    }

    public Task<bool> RetireAsync() => Task.FromResult(IsRetired = true);

    public Task DisarmAsync() => Task.CompletedTask;
}
