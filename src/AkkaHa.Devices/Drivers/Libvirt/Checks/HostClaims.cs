using System.Net;
using System.Net.Sockets;
using System.Xml.Linq;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Libvirt.Domains;
using AkkaHa.Devices.Hypervisors;

namespace AkkaHa.Devices.Drivers.Libvirt.Checks;

/// <summary>Checks what a domain needs for itself alone: its fixed ports and the names of its tap devices.</summary>
internal sealed class HostClaims(HostAnswers host)
{
    private readonly List<(VmDefinition Guest, XElement Domain)> _suspects = [];

    public void Add(VmDefinition guest, XElement domain, bool isActive)
    {
        if (!isActive && Conflicts(domain).Any())
            _suspects.Add((guest, domain));
    }

    /// <summary>
    /// The conflicts with anything but the guest itself, which may be starting, arriving or leaving. Such a conflict
    /// exists both before and after libvirt says that the domain is not active.
    /// </summary>
    public async Task<List<(ResourceId Guest, string Problem)>> ConflictsAsync()
    {
        try
        {
            if (_suspects.Count == 0 || await host.ActiveDomainsAsync().ConfigureAwait(false) is not { } active)
                return [];
            return
            [
                .. from suspect in _suspects
                   where !active.Exists(domain => domain.Uuid == suspect.Guest.Uuid)
                   from conflict in Conflicts(suspect.Domain)
                   select (suspect.Guest.Id, conflict),
            ];
        }
        catch (LibvirtUnreachableException)
        {
            // The list waits for a domain that is in a slow hook, which may be the suspect.
            return [];
        }
    }

    private IEnumerable<string> Conflicts(XElement domain) => DomainClaims.Listeners(domain, host.DriverSetting)
        .Select(listener => PortConflict(listener.Device, listener.Address, listener.Port)).OfType<string>()
        .Concat(TapConflicts(domain));

    private static IEnumerable<string> TapConflicts(XElement domain) =>
        from name in DomainClaims.TapNames(domain, includesUnmanaged: false)
        where HostDevices.HasInterface(name)
        select $"<interface> needs the name {name}, which another interface has (remove that one, or <target dev>)";

    // A name may have several addresses, of which QEMU needs only one.
    private static string? PortConflict(XElement device, string? address, int port)
    {
        if (!IPAddress.TryParse(address is "" ? "0.0.0.0" : address, out var parsed))
            return null;
        var endPoint = new IPEndPoint(parsed, port);
        return Bind(endPoint) switch
        {
            SocketError.AddressAlreadyInUse when port > 0 =>
                $"<{device.Name}> needs the port {endPoint}, which is in use (see 'ss -ltnp', or choose another)",
            SocketError.AddressNotAvailable =>
                $"<{device.Name}> listens on {parsed}, which this host lacks (use an address that all hosts have)",
            _ => null,
        };
    }

    // .NET and QEMU both set SO_REUSEADDR, so a socket that never listens does not disturb a simultaneous start.
    private static SocketError Bind(IPEndPoint endPoint)
    {
        try
        {
            using var socket = new Socket(endPoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            socket.Bind(endPoint);
            return SocketError.Success;
        }
        catch (SocketException e)
        {
            return e.SocketErrorCode;
        }
    }
}
