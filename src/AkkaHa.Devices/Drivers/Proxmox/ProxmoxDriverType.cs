using AkkaHa.Core.Model;
using AkkaHa.Devices.Host.Guard;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>The keys below <c>akkaha.hypervisor.proxmox</c>.</summary>
internal sealed record ProxmoxOptions(bool HasGuard, string Tag)
{
    public static ProxmoxOptions Read(ISettingsSection section)
    {
        var value = section.Text("hookscript").ToLowerInvariant();
        var isOn = value is "on" or "true" or "yes" or "scope";
        return isOn || section.IsOff("hookscript")
            ? new(isOn, section.IsOff("tag") ? "" : section.Text("tag"))
            : throw section.Wrong("hookscript", $"is '{value}'; expected on or off");
    }
}

/// <summary>Proxmox VE's VMs and containers.</summary>
internal sealed class ProxmoxDriverType : DriverType
{
    public ProxmoxDriverType()
        : base(DriverDefinition.Proxmox)
    {
        Setup = new ProxmoxSetup(new ProxmoxHost());
        Acceleration = Acceleration.GuestSetting;
        ActivatesVolumes = true;
        HasKnownCephClients = true;
    }

    public override TimeSpan StopTimeout => TimeSpan.FromSeconds(180);

    // The timeout of its watchdog. A failover to a replica also loses writes, so there is no hurry.
    public override TimeSpan SilentGrace => TimeSpan.FromSeconds(60);

    public static ProxmoxHook Hook(DriverNode node, TimeProvider time) =>
        new(new ProxmoxHost(), node.GuardFiles, Path.Combine(AppContext.BaseDirectory, "akkaha"), new ToolRunner(time))
        {
            IsInstalled = node.Options<ProxmoxOptions>().HasGuard,
        };

    // A node has one start guard, and Proxmox's would not see the manual starts of another platform.
    public override object Read(ISettingsSection section, IEnumerable<string> types) =>
        types.Contains(Name) && types.FirstOrDefault(type => type != Name && type != "qemu") is { } other
            ? throw section.Wrong("additional-types", $"combines proxmox with {other}; only qemu can run beside it")
            : ProxmoxOptions.Read(section.Child("proxmox"));

    public override IHypervisor Create(DriverNode node, DriverTools host) => new ProxmoxHypervisor(
        node.Name, node.RunDirectory, new ProxmoxHost(), Hook(node, host.Time), host.Tools, host.Time)
    {
        MigrationNetwork = node.MigrationNetwork,
        Storages = host.Storages,
    };

    public override string Program(DriverNode node) => "qm";

    public override IGuardHook StartGuard(DriverNode node, TimeProvider time) => Hook(node, time);

    public override DriverDefinition? Recognize(string id, Guid? uuid, string? takenOverFrom, bool isReplicated)
    {
        if (uuid != ProxmoxHost.UuidOf(ResourceId.Parse(id)))
            return null;
        return takenOverFrom is { } node
            ? new(Name) { Source = new NodeName(node), Content = isReplicated ? DriverDefinition.Replicated : "" }
            : throw new FormatException($"{id} is a Proxmox guest; add it with takeOver and its node");
    }
}
