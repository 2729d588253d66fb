using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>Prints the steps of a command on a Proxmox node, and carries them out unless it is a dry run.</summary>
internal class ProxmoxSteps(bool isDryRun, IToolRunner tools, Action<string> print)
{
    protected static readonly TimeSpan Timeout = TimeSpan.FromMinutes(5);

    public bool IsDryRun => isDryRun;

    public ProxmoxHost Host { get; } = new ProxmoxHost() is { IsPresent: true } host
        ? host
        : throw new InvalidOperationException("This host is no Proxmox node. Run the command as root on one.");

    public ProxmoxView ReadQuorate() => ProxmoxView.Read(Host) is { IsQuorate: true } view
        ? view
        : throw new InvalidOperationException("Nothing was changed: corosync has no quorum. See: pvecm status");

    public Task Do(string what, Func<Task> step)
    {
        print(what);
        return isDryRun ? Task.CompletedTask : step();
    }

    public Task Run(params string[] words) =>
        Do(string.Join(' ', words), () => Run(new ToolCommand(words[0], words[1..], Timeout)));

    protected async Task<string> Run(ToolCommand command)
    {
        var result = await tools.RunAsync(command).ConfigureAwait(false);
        return result.Succeeded
            ? result.Output
            : throw new InvalidOperationException($"{command.Program} failed: {(result.Output + result.Error).Trim()}");
    }
}
