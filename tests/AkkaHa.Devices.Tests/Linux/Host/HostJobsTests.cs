using AkkaHa.Core.Decisions.Maintenance;
using AkkaHa.Core.State;
using AkkaHa.Devices.Linux.Host;

namespace AkkaHa.Devices.Tests.Linux.Host;

public sealed class HostJobsTests : IDisposable
{
    private static readonly HostJob Job = new(1, new(new("pve1"), new("boot")), RollingPhase.Executing, "patch", false);

    private readonly string _directory = Directory.CreateTempSubdirectory("akkaha jobs").FullName;

    private string Log => Path.Combine(_directory, "log");

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task A_job_runs_once_across_daemon_restarts()
    {
        Assert.Null(await Failure(Job, "sleep 0.1; echo ran on $AKKAHA_NODE"));
        Assert.Null(await Failure(Job, "exit 1"));

        Assert.Single(File.ReadLines(Log), "ran on pve1");
    }

    [Theory]
    [InlineData("exit 3", "sh exited with code 3 on pve1")]
    [InlineData("kill -9 $PPID", "sh was killed on pve1")]
    public async Task A_failure_is_reported(string script, string expected) =>
        Assert.StartsWith(expected, await Failure(Job, script), StringComparison.Ordinal);

    [Fact]
    public async Task Only_configured_commands_run()
    {
        Assert.Contains("defined: patch", await Failure(Job with { Command = "true" }, ":"), StringComparison.Ordinal);
        Assert.Contains("reboot-command", await Failure(Job with { Reboots = true }, ":"), StringComparison.Ordinal);
        Assert.False(File.Exists(Log));
    }

    // Each poll uses a new instance, as a restarted daemon would.
    private async Task<string?> Failure(HostJob job, string script)
    {
        var settings = new MaintenanceSettings(MaintenanceSettings.None.Commands.Add("patch", ["sh", "-c", script]), []);
        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        while (true)
        {
            if (await new HostJobs(() => settings, _directory, Log, TimeProvider.System).PollAsync(job) is { } result)
                return result.Failure;
            await Task.Delay(10, timeout.Token);
        }
    }
}
