using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Cli.Assess.Managers;

/// <summary>Runs a manager's tool that only reads.</summary>
internal static class HostCommand
{
    public const string Active = "active";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    /// <summary>What it prints, whatever its exit code; empty if it is not installed.</summary>
    public static async Task<string> OutputAsync(IToolRunner tools, string program, params string[] arguments) =>
        ToolPath.Find(program) is null
            ? ""
            : (await tools.RunAsync(new(program, arguments, Timeout)).ConfigureAwait(false)).Output.Trim();

    public static Task<string> UnitStateAsync(IToolRunner tools, string unit) =>
        OutputAsync(tools, "systemctl", "is-active", unit);
}
