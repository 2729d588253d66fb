namespace AkkaHa.Core.Model;

/// <summary>Where a guest has the PCI device for its guest agent.</summary>
public enum AgentChannel
{
    /// <summary><see cref="FirstSlot"/> with a guest-agent health check, otherwise <see cref="None"/>.</summary>
    ByHealthCheck,

    /// <summary>It has no such device.</summary>
    None,

    /// <summary>In the first free slot, ahead of disks and NICs.</summary>
    FirstSlot,

    /// <summary>In a slot that displaces no other device: it was added to an existing guest.</summary>
    SpareSlot,
}

/// <summary>Keeps a guest's PCI addresses when its health check changes. Guests name their NICs after them.</summary>
internal static class AgentChannels
{
    public static AgentChannel Of(ResourceDefinition guest) => guest.Hardware.AgentChannel switch
    {
        AgentChannel.ByHealthCheck => UsesAgent(guest) ? AgentChannel.FirstSlot : AgentChannel.None,
        var pinned => pinned,
    };

    /// <summary>The changed definition: an existing channel stays in place, a new one takes the spare slot.</summary>
    public static ResourceDefinition Pin(ResourceDefinition before, ResourceDefinition changed)
    {
        var channel = UsesAgent(before) == UsesAgent(changed) ? before.Hardware.AgentChannel
            : Of(before) == AgentChannel.None ? AgentChannel.SpareSlot
            : Of(before);
        return changed with { Hardware = changed.Hardware with { AgentChannel = channel } };
    }

    /// <summary>The hardware of a running guest, whatever its health check has become since the start.</summary>
    public static GuestHardware AsStarted(ResourceDefinition started, ResourceDefinition now) =>
        UsesAgent(started) == UsesAgent(now) ? started.Hardware : started.Hardware with { AgentChannel = Of(started) };

    private static bool UsesAgent(ResourceDefinition guest) => guest.Health is { Kind: HealthKind.GuestAgent };
}
