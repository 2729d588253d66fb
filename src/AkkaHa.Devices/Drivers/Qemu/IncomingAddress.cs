namespace AkkaHa.Devices.Hypervisors.Qemu;

/// <summary>
/// Tells the source whether the destination has the agent's device in the spare slot, which earlier versions do not
/// know. QEMU itself notices different hardware only after the hand-over, and the guest would be lost.
/// </summary>
internal static class IncomingAddress
{
    // The QEMU of an earlier version's source refuses this as an unknown protocol.
    private const string SpareAgent = "spare-agent+";

    public static string Of(string uri, VmDefinition guest) => guest.IsAgentInSpareSlot ? SpareAgent + uri : uri;

    /// <summary>Where a QEMU with these arguments sends to; null if the destination's hardware differs.</summary>
    public static string? UriFor(string address, IEnumerable<string> arguments)
    {
        var isSpare = address.StartsWith(SpareAgent, StringComparison.Ordinal);
        if (isSpare != arguments.Contains(QemuProgram.SpareAgentDevice))
            return null;
        return isSpare ? address[SpareAgent.Length..] : address;
    }
}
