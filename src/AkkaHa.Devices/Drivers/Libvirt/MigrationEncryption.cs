using System.Globalization;
using System.Xml.Linq;
using AkkaHa.Devices.Drivers.Libvirt.Domains;
using AkkaHa.Devices.Drivers.Libvirt.Rpc;
using AkkaHa.Devices.Host.Migration;

namespace AkkaHa.Devices.Drivers.Libvirt;

/// <summary>Agrees on the encryption of a migration. A node of an earlier version neither offers nor uses it.</summary>
internal sealed class MigrationEncryption
{
    private readonly LibvirtSettings _settings;
    private readonly LibvirtApi _libvirt;
    private readonly LibvirtCertificates _certificates;

    public MigrationEncryption(LibvirtSettings settings, LibvirtApi libvirt, LibvirtFiles files, TimeProvider time) =>
        (_settings, _libvirt, _certificates) = (settings, libvirt, new(files, QemuUserAsync, time));

    /// <summary>On the destination: adds a ticket, or the reason why there is none.</summary>
    public async Task<LibvirtDestination> OfferAsync(LibvirtDestination here)
    {
        if (!_settings.EncryptsMigrations)
            return here;
        try
        {
            return here with { Ticket = (await _certificates.OfferAsync().ConfigureAwait(false)).Encode() };
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return here with { NoTicketBecause = ReasonOf(e) };
        }
    }

    /// <summary>On the source: prepares the channel that the destination has offered.</summary>
    public async Task<MigrationChannel> OpenAsync(LibvirtDestination? target, CancellationToken cancellationToken)
    {
        if (!_settings.EncryptsMigrations || target is null)
            return new();
        if (MigrationTicket.Decode(target.Ticket) is not { } ticket)
            return target.NoTicketBecause is { } reason ? MigrationChannel.Without(reason, target) : new();
        try
        {
            var use = await _certificates.PresentAsync(ticket, cancellationToken).ConfigureAwait(false);
            return new() { ServerName = ticket.ServerName, Ticket = use };
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return MigrationChannel.Without(ReasonOf(e), target);
        }
    }

    private string ReasonOf(Exception e) => $"on {_settings.Node}, {e.Message.TrimEnd('.')}";

    // libvirt gives the user and the group as +64055:+64055.
    private async Task<uint?> QemuUserAsync()
    {
        var host = await _libvirt.Within(_settings.Timeouts.Spawn).HostCapabilitiesAsync().ConfigureAwait(false);
        var label = XElement.Parse(host.Value ?? throw new IOException(host.Problem)).Descendants("secmodel")
            .FirstOrDefault(model => model.Element("model")?.Value == "dac")?.Element("baselabel")?.Value;
        return uint.TryParse(label?.Split(':')[0], CultureInfo.InvariantCulture, out var user) ? user : null;
    }
}
