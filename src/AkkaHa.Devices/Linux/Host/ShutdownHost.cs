using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Linux.Host;

/// <summary>What a host needs for its part in a cluster shutdown.</summary>
internal interface IShutdownHost
{
    /// <summary>
    /// The timetable, which outlives the actor system and the daemon, but not the boot. Empty for none.
    /// </summary>
    string Timetable { get; set; }

    /// <summary>Cancels the guests' stops, which outlive the actor system: a loss of quorum restarts that.</summary>
    CancellationTokenSource Stops { get; set; }

    /// <summary>Begins the host's orderly shutdown. Returns why it could not, or null.</summary>
    Task<string?> PowerOffAsync();
}

internal sealed class ShutdownHost(Func<MaintenanceSettings> settings, string file, IToolRunner tools) : IShutdownHost
{
    private static readonly TimeSpan CommandTimeout = TimeSpan.FromMinutes(1);

    private Task _writing = Task.CompletedTask;

    public string Timetable
    {
        get;
        set
        {
            _writing = field == value ? _writing : WriteAfterAsync(_writing, value);
            field = value;
        }
    } = HintFile.Read(file);

    public CancellationTokenSource Stops { get; set; } = new();

    public async Task<string?> PowerOffAsync()
    {
        if (settings().PowerOff is not [var program, ..] command)
            return "akkaha.maintenance.power-off-command is empty";
        var powerOff = new ToolCommand(program, [.. command.Skip(1)], CommandTimeout) { IsOutputLog = true };
        var result = await tools.RunAsync(powerOff).ConfigureAwait(false);
        return result.Succeeded ? null : $"{program} failed: {result.LastWords}";
    }

    private async Task WriteAfterAsync(Task earlier, string text)
    {
        await earlier.ConfigureAwait(false);
        await HintFile.WriteAsync(file, text).ConfigureAwait(false);
    }
}
