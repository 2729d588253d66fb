using System.Text.Json;
using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Hypervisors.Libvirt;

/// <summary>Where a guest is to be sent, and what it is told there. The destination says so, and the source's libvirt goes by it.</summary>
/// <param name="Uri">How the source's libvirt reaches the destination's.</param>
/// <param name="Host">Where the guest's memory is sent to.</param>
/// <param name="Node">The destination.</param>
/// <param name="RunDirectory">Where the serial output is kept there.</param>
/// <param name="Token">The token of the migration, as the environment of a guest has it.</param>
internal sealed record LibvirtDestination(string Uri, string Host, string Node, string RunDirectory, string Token)
{
    /// <summary>Whether the domain is the administrator's own, so that only AkkaHa's metadata may change.</summary>
    public bool KeepsDomain { get; init; }

    /// <summary>Reads what another node has said; null if its hypervisor is not libvirt.</summary>
    public static LibvirtDestination? Parse(string address)
    {
        try
        {
            return JsonSerializer.Deserialize<LibvirtDestination>(address) is { Uri: not null, Host: not null, Node: not null, RunDirectory: not null, Token: not null } known ? known : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>The destination on this node.</summary>
    /// <param name="settings">This node's libvirt.</param>
    /// <param name="migrationUri">How others reach it.</param>
    /// <param name="listen">The address for migrations, <c>tcp:HOST:PORT</c>.</param>
    /// <param name="token">The token of the migration.</param>
    public static LibvirtDestination Here(LibvirtSettings settings, string migrationUri, string listen, Token token)
    {
        var host = listen[(listen.IndexOf(':', StringComparison.Ordinal) + 1)..listen.LastIndexOf(':')];
        return new LibvirtDestination(
            migrationUri.Replace("{host}", host, StringComparison.Ordinal), host, settings.Node.Value, Path.GetFullPath(settings.RunDirectory), GuestToken.Format(token));
    }

    public override string ToString() => JsonSerializer.Serialize(this);
}
