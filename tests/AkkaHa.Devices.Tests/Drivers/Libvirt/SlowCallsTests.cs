using AkkaHa.Devices.Drivers.Libvirt;
using AkkaHa.Devices.Drivers.Libvirt.Rpc;
using AkkaHa.Devices.Host.Qemu;
using AkkaHa.Devices.Inventory.Libvirt;

namespace AkkaHa.Devices.Tests.Drivers.Libvirt;

/// <summary>An overdue start is the guest's failure, and any other missing answer is the host's.</summary>
[Trait("Tier", "Quick")]
public sealed class SlowCallsTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromMilliseconds(50);

    [Fact]
    public async Task A_call_is_overdue_although_its_timer_fires_before_the_clock_shows_the_limit()
    {
        var answer = await CreateAsync(Limit, stop => Task.Delay(Timeout.Infinite, stop));

        Assert.True(answer.IsOverdue, answer.Problem);
    }

    [Fact]
    public async Task A_call_whose_connection_ends_is_not_overdue()
    {
        var answer = await CreateAsync(Real.Patience, _ => Task.FromException(new IOException("it was closed")));

        Assert.True(answer is { IsAnswered: false, IsOverdue: false }, answer.Problem);
    }

    private static async Task<LibvirtAnswer> CreateAsync(TimeSpan limit, Func<CancellationToken, Task> fail)
    {
        using var transport = new FailingTransport(fail);
        var time = new LaggingClock();
        var libvirt = new LibvirtApi("test:///", transport, Real.Patience, time);
        return await new SlowCalls(libvirt, new QmpTimeouts { Command = Real.Patience }, time)
            .RunAsync((within, stop) => libvirt.Within(within, stop).CreatePausedAsync(""), limit, default);
    }

    // The runtime's timers use a coarser clock than its timestamps, and can be some milliseconds early.
    private sealed class LaggingClock : TimeProvider
    {
        public override long GetTimestamp() => 0;
    }

    private sealed class FailingTransport(Func<CancellationToken, Task> fail) : ILibvirtTransport
    {
        public async Task<RpcMessage> CallAsync(
            Procedure procedure, byte[] arguments, CancellationToken cancellationToken)
        {
            await fail(cancellationToken);
            throw new InvalidOperationException("The call has not failed.");
        }

        public Task FollowAsync(
            Action onListening, Action<LifecycleEvent> onEvent, CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        public void Dispose()
        {
        }
    }
}
