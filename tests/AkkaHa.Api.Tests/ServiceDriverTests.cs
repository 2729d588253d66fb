using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Hypervisors.Services;
using AkkaHa.TestSupport;

namespace AkkaHa.Api.Tests;

public sealed class ServiceDriverTests
{
    private static readonly VmDefinition _service = new(ResourceId.Parse("ct:1"), Guid.NewGuid(), []);

    private readonly ManualTime _time = new();

    [Fact]
    public async Task A_service_that_is_killed_before_the_gate_releases_it_never_runs()
    {
        var driver = new Scripted(_time);
        await driver.SpawnPausedAsync(_service, Token.None);
        Assert.Equal(RunState.Prelaunch, Assert.Single(await driver.ListAsync()).State);

        Assert.True((await driver.KillAsync(_service.Id)).IsGone);

        Assert.False((await driver.ContinueAsync(_service.Id)).Runs);
        Assert.False(driver.Started.Task.IsCompleted);
    }

    [Fact]
    public async Task A_service_that_ignores_cancellation_counts_as_running_until_it_ends()
    {
        var driver = await Running();
        Assert.Equal(StartVerdict.AlreadyRunning, (await driver.SpawnPausedAsync(_service, Token.None)).Verdict);

        var kill = driver.KillAsync(_service.Id);
        _time.Advance(TimeSpan.FromMinutes(1));

        Assert.False((await kill).IsGone);
        Assert.Single(await driver.ListAsync());
        Assert.False((await driver.SpawnPausedAsync(_service, Token.None)).Runs);
        var disposal = driver.DisposeAsync().AsTask();
        Assert.False(disposal.IsCompleted);
        driver.End.SetResult();
        await disposal;
        Assert.Empty(await driver.ListAsync());
    }

    [Fact]
    public async Task An_exception_is_reported_as_a_crash()
    {
        var driver = await Running();
        var exited = new TaskCompletionSource<GuestExit>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var watch = driver.Watch(exited.SetResult);

        driver.End.SetException(new IOException("no database"));

        var exit = await exited.Task;
        Assert.Equal((GuestExitReason.Crashed, "ct:1 failed with IOException: no database"), (exit.Reason, exit.Detail));
        Assert.Empty(await driver.ListAsync());
    }

    private async Task<Scripted> Running()
    {
        var driver = new Scripted(_time);
        await driver.SpawnPausedAsync(_service, Token.None);
        await driver.ContinueAsync(_service.Id);
        await driver.Started.Task;
        return driver;
    }

    private sealed class Scripted(TimeProvider time) : ServiceDriver(new("scripted", new("pve1"), "", time))
    {
        public TaskCompletionSource Started { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource End { get; } = new();

        protected override Task RunAsync(ServiceInstance instance, CancellationToken stop)
        {
            Started.SetResult();
            return End.Task;
        }
    }
}
