using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Drills.Canary;
using AkkaHa.Devices.Drivers.Proxmox;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Node.Settings;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands.Proxmox;

/// <summary>Creates a canary as a Proxmox VM, so that a drill takes the same path as a real failover.</summary>
internal sealed class ProxmoxCanary(NodeSettings settings)
{
    /// <summary>Null unless Proxmox is this host's default driver.</summary>
    public static ProxmoxCanary? For(FileInfo? config) =>
        (config?.FullName ?? NodeOption.DefaultFile) is var file && new ProxmoxHost().IsPresent && File.Exists(file)
        && SettingsReader.ReadFile(file) is { Hypervisor.Type: DriverDefinition.Proxmox } settings
            ? new(settings)
            : null;

    public async Task Add(OperatorClient client, NodeEndpoint endpoint, ResourceId id, string storage, NodeName? node)
    {
        var isValid = id.Kind == ResourceKind.Vm
            && settings.Storages.ContainsKey(storage) && settings.Nodes.ContainsKey(node ?? settings.Node);
        if (!isValid)
            throw new FormatException("A canary needs an id vm:N, and a storage and node that 'akkaha storage status' lists.");
        await client.Resources(endpoint, null).ConfigureAwait(false);
        var (steps, vmid, image) = (new ProxmoxSteps(isDryRun: false), ProxmoxHost.Vmid(id), Path.GetTempFileName());
        var writer = Path.Combine(settings.Hypervisor.RunDirectory, ProxmoxHypervisor.NodeNameFile);
        try
        {
            CanaryDisk.Create(image);
            await steps.Run(
                "qm", "create", vmid, "--name", "canary", "--memory", "32", "--vga", "none", "--boot", "order=ide0",
                "--kvm", settings.Hypervisor.Accelerator == "kvm" && HostFacts.HasKvm ? "1" : "0",
                "--ide0", $"{storage}:0,import-from={image},format=raw",
                "--args", $"-boot menu=off -fw_cfg name=opt/i,file={writer}").ConfigureAwait(false);
        }
        finally
        {
            File.Delete(image);
        }

        if (node is { } target && target != settings.Node)
            await steps.Run("qm", "migrate", vmid, target.Value).ConfigureAwait(false);
        var report = await client.Ask(endpoint, FoundGuestsRequest.Instance).ConfigureAwait(false);
        var guest = report.Nodes.SelectMany(each => each.Guests, (_, found) => found.Definition)
            .FirstOrDefault(each => each.Id == id && each.Driver is not null)
            ?? throw new InvalidOperationException($"The node of {id} does not answer. Remove the VM: qm destroy {vmid}");
        var add = new AddResource(guest with { IsCanary = true }, RequestedState.Started) { Node = guest.Driver!.Source };
        await OperatorCommand.PrintCommit(client.Ask(endpoint, new Submit(add) { TakesOver = true })).ConfigureAwait(false);
    }
}
