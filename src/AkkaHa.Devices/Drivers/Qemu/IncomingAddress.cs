using AkkaHa.Devices.Host.Migration;
using AkkaHa.Devices.Hypervisors;

namespace AkkaHa.Devices.Drivers.Qemu;

/// <summary>
/// Encodes in the address whether the destination has the agent's device in the spare slot, which earlier versions do
/// not support. QEMU notices different hardware only after the hand-over, and the guest would be lost.
/// </summary>
internal static class IncomingAddress
{
    // On a source with an earlier version, QEMU refuses this as an unknown protocol.
    private const string SpareAgent = "spare-agent+";

    private const string TicketMark = " ticket=";

    public static string WithTicket(string uri, MigrationTicket? ticket) =>
        ticket is null ? uri : uri + TicketMark + ticket.Encode();

    /// <summary>Separates the ticket, which is null if the destination has given none.</summary>
    public static (string Address, MigrationTicket? Ticket) Split(string address) =>
        address.Split(TicketMark) is [var rest, var ticket] ? (rest, MigrationTicket.Decode(ticket)) : (address, null);

    public static string Of(string uri, VmDefinition guest) => guest.IsAgentInSpareSlot ? SpareAgent + uri : uri;

    /// <summary>The URI for a source QEMU with these arguments; null if the destination's hardware differs.</summary>
    public static string? UriFor(string address, IEnumerable<string> arguments)
    {
        var isSpare = address.StartsWith(SpareAgent, StringComparison.Ordinal);
        if (isSpare != arguments.Contains(QemuProgram.SpareAgentDevice))
            return null;
        return isSpare ? address[SpareAgent.Length..] : address;
    }
}
