using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Host;

/// <summary>Prints the steps of a command on this host, and carries them out.</summary>
internal class ToolSteps(IToolRunner tools, Action<string> print)
{
    protected static readonly TimeSpan Timeout = TimeSpan.FromMinutes(5);

    public Action<string> Print => print;

    public Task Run(params string[] words)
    {
        print($"Running '{string.Join(' ', words)}'");
        return Run(new ToolCommand(words[0], words[1..], Timeout), words[0]);
    }

    protected async Task<string> Run(ToolCommand command, string title)
    {
        var result = await tools.RunAsync(command).ConfigureAwait(false);
        return result.Succeeded ? result.Output
            : result.TimedOut ? throw new InvalidOperationException($"{title} timed out.")
            : throw new InvalidOperationException($"{title} failed: {(result.Output + result.Error).Trim()}");
    }
}
