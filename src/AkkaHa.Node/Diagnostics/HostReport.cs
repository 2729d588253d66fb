using System.Reflection;
using System.Runtime.InteropServices;
using System.Text;
using AkkaHa.Devices.Processes;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Diagnostics;

/// <summary>One host's part of a bug report, as plain text that its owner can read before sending it.</summary>
internal sealed class HostReport(NodeSettings settings, IToolRunner tools)
{
    private const string JournalLines = "2000";

    private static readonly TimeSpan ToolTimeout = TimeSpan.FromSeconds(8);

    private readonly StringBuilder _text = new();

    public static string Version =>
        typeof(HostReport).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion;

    public void Add(string title, IEnumerable<string> lines) =>
        _text.Append("\n== ").Append(settings.Node).Append(": ").Append(title).Append(" ==\n")
            .AppendJoin('\n', lines.DefaultIfEmpty("(none)")).Append('\n');

    public async Task AddVersionsAndSettingsAsync()
    {
        var programs = settings.OwnDrivers.Where(driver => driver.Setup.ProgramPurpose is not null)
            .Select(driver => driver.Program(settings.ForDrivers)!).Distinct();
        var commands = programs.Select(program => new ToolCommand(program, ["--version"], ToolTimeout))
            .Prepend(new("uname", ["-srvm"], ToolTimeout));
        var versions = await Task.WhenAll(commands.Select(async command =>
            $"{command.Program}: {(await OutputAsync(command).ConfigureAwait(false)).FirstOrDefault() ?? "unknown"}"))
            .ConfigureAwait(false);
        var (runtime, system) = (RuntimeInformation.FrameworkDescription, RuntimeInformation.OSDescription);
        Add("versions", [$"AkkaHa {Version}", runtime, system, .. versions]);
        Add("hardware", HardwareReport.Lines(settings));
        Add("settings", ReportedSettings.Lines(settings));
    }

    /// <summary>The newest lines of a systemd unit, which include those of a daemon that has crashed.</summary>
    public Task<string[]> JournalAsync(string unit) => OutputAsync(new(
        "journalctl", ["--unit", unit, "--lines", JournalLines, "--output", "short-iso-precise", "--utc", "--quiet"],
        ToolTimeout));

    /// <summary>The text without this host's secrets.</summary>
    public string Finish() => new SecretFilter(settings).Apply(_text.ToString());

    private async Task<string[]> OutputAsync(ToolCommand command)
    {
        try
        {
            var result = await tools.RunAsync(command).ConfigureAwait(false);
            return result.Succeeded ? result.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries) : [];
        }
        catch (Exception e) when (e is ToolMissingException or IOException or System.ComponentModel.Win32Exception)
        {
            return [];
        }
    }
}
