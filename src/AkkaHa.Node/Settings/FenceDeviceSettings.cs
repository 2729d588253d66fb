using System.ComponentModel;
using AkkaHa.Devices.Fencing;
using AkkaHa.Devices.Fencing.Agents;
using AkkaHa.Devices.Fencing.Exec;
using AkkaHa.Devices.Fencing.Ipmi;
using AkkaHa.Devices.Fencing.Manual;
using AkkaHa.Devices.Fencing.Sbd;
using AkkaHa.Devices.Fencing.Ssh;

namespace AkkaHa.Node.Settings;

/// <summary>A configured fence device.</summary>
/// <param name="Name">Its name.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract record FenceDeviceSettings(string Name)
{
    /// <summary>A BMC over IPMI.</summary>
    public sealed record Ipmi(IpmiSettings Settings) : FenceDeviceSettings(Settings.Name);

    /// <summary>A ClusterLabs fence agent.</summary>
    public sealed record Agent(AgentSettings Settings) : FenceDeviceSettings(Settings.Name);

    /// <summary>Mailboxes on shared disks.</summary>
    public sealed record Sbd(SbdSettings Settings) : FenceDeviceSettings(Settings.Name);

    /// <summary>A command run on the node itself over SSH.</summary>
    public sealed record Ssh(SshSettings Settings) : FenceDeviceSettings(Settings.Name);

    /// <summary>A custom command.</summary>
    public sealed record Exec(ExecSettings Settings) : FenceDeviceSettings(Settings.Name);

    /// <summary>An operator's confirmation.</summary>
    public sealed record Manual(string Name) : FenceDeviceSettings(Name);

    /// <summary>Any other type. A new one needs no record of its own.</summary>
    private sealed record Other(IFenceSettings Settings) : FenceDeviceSettings(Settings.Name);

    /// <summary>The device's own settings; null for a subtype that an embedder has defined.</summary>
    internal IFenceSettings? Own => this switch
    {
        Ipmi device => device.Settings,
        Agent device => device.Settings,
        Sbd device => device.Settings,
        Ssh device => device.Settings,
        Exec device => device.Settings,
        Manual => new ManualSettings(Name),
        _ => (this as Other)?.Settings,
    };

    internal static FenceDeviceSettings Of(IFenceSettings own) => own switch
    {
        IpmiSettings settings => new Ipmi(settings),
        AgentSettings settings => new Agent(settings),
        SbdSettings settings => new Sbd(settings),
        SshSettings settings => new Ssh(settings),
        ExecSettings settings => new Exec(settings),
        ManualSettings => new Manual(own.Name),
        _ => new Other(own),
    };
}
