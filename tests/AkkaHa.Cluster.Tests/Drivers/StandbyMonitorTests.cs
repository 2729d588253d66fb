using System.Threading.Channels;
using AkkaHa.Cluster.Drivers;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Host.Standby;

namespace AkkaHa.Cluster.Tests.Drivers;

public sealed class StandbyMonitorTests
{
    private readonly Driver _driver = new();

    [Fact]
    public async Task A_change_of_the_host_brings_a_trial_and_a_platform_that_is_down_proves_nothing()
    {
        var node = new AkkaHa.Cluster.Drivers.DriverContext(
            new("pve1"), [], (_, _, _) => null!, _ => { }, new FastTime());
        var drivers = new Dictionary<string, IDriverReports> { ["libvirt"] = _driver };
        var monitor = new StandbyMonitor(node, drivers, () => []);
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        var running = monitor.RunAsync(stop.Token);

        // The monitor has taken one outcome when it begins the next trial.
        async Task<StartProof> ProofAfterAsync(Action<TaskCompletionSource<string?>> end)
        {
            var trial = await _driver.Trials.Reader.ReadAsync(stop.Token);
            _driver.Installed++;
            end(trial);
            await _driver.Trials.Reader.WaitToReadAsync(stop.Token);
            return Assert.Single(monitor.Status.Proofs);
        }

        var down = await ProofAfterAsync(trial => trial.SetException(new IOException()));
        var failed = await ProofAfterAsync(trial => trial.SetResult("no virtlogd."));
        var passed = await ProofAfterAsync(trial => trial.SetResult(null));
        await stop.CancelAsync();
        await Task.WhenAny(running);

        Assert.Equal(new("libvirt", null, null), down);
        Assert.Equal(new("libvirt", null, "no virtlogd"), failed);
        Assert.Equal(new("libvirt", TimeSpan.Zero, null), passed);
    }

    /// <summary>Its clock stands still, so that only a change makes a trial due.</summary>
    private sealed class FastTime : TimeProvider
    {
        public override long GetTimestamp() => 0;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, dueTime > TimeSpan.Zero ? dueTime / 100 : dueTime, period);
    }

    private sealed class Driver : IDriverReports, IStartTrial
    {
        public Channel<TaskCompletionSource<string?>> Trials { get; } =
            Channel.CreateUnbounded<TaskCompletionSource<string?>>();

        public int Installed { get; set; }

        public IStartTrial Trial => this;

        public IEnumerable<string> Directories() => [];

        public string Conditions() => new('.', Installed);

        public Task<string?> RunAsync(CancellationToken cancellationToken)
        {
            var trial = new TaskCompletionSource<string?>();
            Trials.Writer.TryWrite(trial);
            return trial.Task.WaitAsync(cancellationToken);
        }
    }
}
