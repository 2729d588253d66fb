using System.ComponentModel;
using AkkaHa.Devices.Fencing.Agents;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Commands;

/// <summary>Checks an OCF agent's configuration against the agent's <c>meta-data</c>.</summary>
internal sealed class OcfAgentCheck : DriverSetup
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);
    private static readonly string[] NeededActions = ["start", "stop", "monitor"];

    public override async Task<IEnumerable<Finding>> CheckSettingsAsync(SetupHost host)
    {
        var options = host.Node.Options<CommandOptions>();
        var agent = options.Command[0];
        var problems = await ProblemsAsync(agent, [.. options.Parameters.Keys], host.Tools).ConfigureAwait(false);
        return problems.Select(text => new Finding(true, text)).DefaultIfEmpty(new(false, $"{agent} runs the guests."));
    }

    /// <summary>The problems of an agent with these configured parameters, one sentence each.</summary>
    public static async Task<IReadOnlyList<string>> ProblemsAsync(
        string agent, IReadOnlyCollection<string> parameters, IToolRunner tools,
        CancellationToken cancellationToken = default)
    {
        try
        {
            var environment = new Dictionary<string, string?> { ["OCF_ROOT"] = OcfCommands.DefaultRoot };
            var command = new ToolCommand(agent, ["meta-data"], Timeout) { Environment = environment };
            var result = await tools.RunAsync(command, cancellationToken).ConfigureAwait(false);
            if (!result.Succeeded)
                return [
                    $"The agent {agent} returned no metadata ('meta-data' "
                    + $"{(result.TimedOut ? "timed out" : result.Exit.ToString())}): {result.LastWords}"];
            var metadata = AgentMetadata.Parse(result.Output);
            return
            [
                .. parameters.Where(name => !metadata.Parameters.ContainsKey(name)).Select(name =>
                    $"The agent {agent} has no parameter '{name}'; "
                    + $"it supports {string.Join(", ", metadata.Parameters.Keys)}."),
                .. metadata.Parameters.Values.Where(p => p.IsRequired && !parameters.Contains(p.Name)).Select(p =>
                    $"The agent {agent} requires the parameter '{p.Name}'."),
                .. NeededActions.Where(action => !metadata.Actions.Contains(action)).Select(action =>
                    $"The agent {agent} does not support the action '{action}'."),
            ];
        }
        catch (Exception e) when (e is ToolMissingException or Win32Exception or FormatException)
        {
            return [$"Cannot read the metadata of the agent {agent}: {e.Message}"];
        }
    }
}
