using System.Text.Json;
using System.Text.Json.Serialization;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Host.Migration;
using AkkaHa.Devices.Inventory;

namespace AkkaHa.Devices.Drivers.Libvirt;

/// <summary>A migration's destination, as that node describes itself to the source.</summary>
/// <param name="Uri">How the source's libvirt reaches the destination's.</param>
/// <param name="Host">The address that receives the guest's memory.</param>
/// <param name="Node">The destination node.</param>
/// <param name="RunDirectory">Its directory for serial logs.</param>
/// <param name="Token">The migration's token, in the format of a guest's environment variable.</param>
internal sealed partial record LibvirtDestination(
    string Uri, string Host, string Node, string RunDirectory, string Token)
{
    /// <summary>Whether the domain is the administrator's own, so that only AkkaHa's metadata may change.</summary>
    public bool KeepsDomain { get; init; }

    /// <summary>The encoded <see cref="MigrationTicket"/>, if it has one. It holds a key.</summary>
    public string? Ticket { get; init; }

    /// <summary>Why it has none, although it wants the migration encrypted.</summary>
    public string? NoTicketBecause { get; init; }

    /// <summary>Parses another node's address; null if its hypervisor is not libvirt.</summary>
    public static LibvirtDestination? Parse(string address)
    {
        try
        {
            var parsed = JsonSerializer.Deserialize(address, DestinationJson.Default.LibvirtDestination);
            var isComplete =
                parsed is { Uri: not null, Host: not null, Node: not null, RunDirectory: not null, Token: not null };
            return isComplete ? parsed : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>Describes this node. <paramref name="listen"/> has the form <c>tcp:HOST:PORT</c>.</summary>
    public static LibvirtDestination Here(LibvirtSettings settings, string migrationUri, string listen, Token token)
    {
        var host = ListenAddress.HostOf(listen);
        return new LibvirtDestination(
            migrationUri.Replace("{host}", host, StringComparison.Ordinal), host, settings.Node.Value,
            Path.GetFullPath(settings.RunDirectory), GuestToken.Format(token));
    }

    public override string ToString() => JsonSerializer.Serialize(this, DestinationJson.Default.LibvirtDestination);

    // The native program reaches this through 'akkaha setup', and cannot serialize by reflection.
    [JsonSerializable(typeof(LibvirtDestination))]
    private sealed partial class DestinationJson : JsonSerializerContext;
}
