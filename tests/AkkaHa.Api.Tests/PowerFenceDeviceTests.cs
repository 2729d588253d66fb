using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing;
using AkkaHa.TestSupport;

namespace AkkaHa.Api.Tests;

public sealed class PowerFenceDeviceTests
{
    private static readonly NodeName _node = new("pve1");

    private readonly ManualTime _time = new();

    [Theory]
    [InlineData(PowerState.Off, true)]
    [InlineData(PowerState.On, false)]
    [InlineData(PowerState.Unknown, false)]
    public async Task Only_an_off_that_is_read_back_is_a_proof(PowerState reads, bool isProof)
    {
        var device = new Outlet(_time, () => Task.FromResult(reads));

        Assert.Equal(isProof, (await device.OffAsync(_node)).IsProof);
        Assert.Equal([false], device.Commands);
    }

    [Fact]
    public async Task An_exception_is_a_failure_that_names_its_cause()
    {
        var outcome = await new Outlet(_time, () => throw new IOException("no route")).OffAsync(_node);

        Assert.Equal(FenceVerdict.Failed, outcome.Verdict);
        Assert.EndsWith("no route", outcome.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_call_that_ignores_its_token_times_out()
    {
        var called = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var reading = new Outlet(_time, () =>
        {
            called.SetResult();
            return new TaskCompletionSource<PowerState>().Task;
        }).StatusAsync(_node);
        await called.Task;

        _time.Advance(TimeSpan.FromSeconds(5));

        Assert.Equal(PowerReading.Unknown("pve1: the pdu device 'rack' failed: no answer within 5 s."), await reading);
    }

    private sealed class Outlet(TimeProvider time, Func<Task<PowerState>> read)
        : PowerFenceDevice(new("rack", "pdu", new FenceTiming { Deadline = TimeSpan.Zero }, time))
    {
        public List<bool> Commands { get; } = [];

        protected override Task<PowerState> ReadPowerAsync(NodeName node, CancellationToken stop) => read();

        protected override Task SetPowerAsync(NodeName node, bool on, CancellationToken stop)
        {
            Commands.Add(on);
            return Task.CompletedTask;
        }
    }
}
