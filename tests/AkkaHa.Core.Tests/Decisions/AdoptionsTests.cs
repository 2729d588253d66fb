using AkkaHa.Core.Decisions.Starts;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Tests.Decisions;

public sealed class AdoptionsTests
{
    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch.AddDays(1);

    [Theory]
    [InlineData(BlockerKind.UnmanagedCopy, 5, false, true)]
    [InlineData(BlockerKind.UnmanagedCopy, 31, false, false)]
    [InlineData(BlockerKind.UnmanagedCopy, 5, true, false)]
    [InlineData(BlockerKind.NoNode, 5, false, false)]
    internal void Only_a_new_guest_that_waits_briefly_for_its_host_is_being_added(
        BlockerKind blocker, int seconds, bool hasFailed, bool isBeingAdded)
    {
        var definition = new ResourceDefinition(ResourceId.Vm(100), Guid.Empty, "web", 32, 1, []);
        var guest = new ResourceRecord(definition, RequestedState.Started, ActualState.Recovery)
        {
            WaitsSince = Now.AddSeconds(-seconds),
            FailedAt = hasFailed ? Now : null,
        };

        Assert.Equal(isBeingAdded, Adoptions.IsUnderWay(guest, [new(blocker, guest.Id, new("pve1"))], Now));
    }
}
