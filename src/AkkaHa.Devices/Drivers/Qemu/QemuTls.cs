using System.Text.Json.Nodes;
using AkkaHa.Devices.Host.Migration;
using AkkaHa.Devices.Host.Qemu;
using AkkaHa.Devices.Inventory.Qmp;

namespace AkkaHa.Devices.Drivers.Qemu;

/// <summary>Gives a QEMU the certificates for its next migration: throwaway ones, or the administrator's.</summary>
internal sealed class QemuTls(QemuSettings settings)
{
    private const string TlsObject = "akkaha-tls";

    /// <summary>On the destination. Returns the source's ticket, if it needs one.</summary>
    /// <exception cref="QmpException">QEMU refused, or the files cannot be passed.</exception>
    public async Task<MigrationTicket?> AcceptAsync(LiveGuest guest, CancellationToken cancellationToken)
    {
        var identity = settings.EncryptsIncoming() ? MigrationIdentity.Create() : null;
        if (await LoadAsync(guest, "server", identity?.Files, cancellationToken).ConfigureAwait(false))
            await UseAsync(guest, TlsObject, "", cancellationToken).ConfigureAwait(false);
        return identity?.Ticket;
    }

    /// <summary>On the source.</summary>
    /// <exception cref="QmpException">QEMU refused, or the files cannot be passed.</exception>
    public async Task ConnectAsync(LiveGuest guest, MigrationTicket? ticket, CancellationToken cancellationToken)
    {
        var isLoaded = await LoadAsync(guest, "client", ticket?.Files, cancellationToken).ConfigureAwait(false);
        await UseAsync(guest, isLoaded ? TlsObject : "", ticket?.ServerName ?? "", cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>QEMU would keep the certificates for later migrations, such as an operator's to a file.</summary>
    public Task ResetAsync(LiveGuest guest, CancellationToken cancellationToken) =>
        UseAsync(guest, "", "", cancellationToken);

    // QEMU's monitor blocks while it collects the dirty pages of a large guest.
    private Task<JsonNode?> UseAsync(LiveGuest guest, string id, string server, CancellationToken cancellationToken) =>
        guest.ExecuteAsync(
            "migrate-set-parameters", new JsonObject { ["tls-creds"] = id, ["tls-hostname"] = server },
            settings.Timeouts.Spawn, cancellationToken);

    /// <returns>Whether there are certificates.</returns>
    private async Task<bool> LoadAsync(
        LiveGuest guest, string endpoint, Dictionary<string, string>? files, CancellationToken cancellationToken)
    {
        using var certificates = Certificates(guest, endpoint, files);
        if (certificates is null)
            return false;
        // A guest that arrived by migration still has the TLS object from that migration.
        var known = await guest.ExecuteAsync(
            "qom-list", new JsonObject { ["path"] = "/objects" }, settings.Timeouts.Command, cancellationToken)
            .ConfigureAwait(false);
        if (known is JsonArray objects && objects.Any(entry => entry?["name"]?.GetValue<string>() == TlsObject))
        {
            await guest.ExecuteAsync(
                "object-del", new JsonObject { ["id"] = TlsObject }, settings.Timeouts.Command, cancellationToken)
                .ConfigureAwait(false);
        }

        var credentials = new JsonObject
        {
            ["qom-type"] = "tls-creds-x509",
            ["id"] = TlsObject,
            ["dir"] = certificates.Path,
            ["endpoint"] = endpoint,
            ["verify-peer"] = true,
        };
        // Without a file of Diffie-Hellman parameters QEMU computes them here, which takes seconds.
        await guest.ExecuteAsync("object-add", credentials, settings.Timeouts.Spawn, cancellationToken)
            .ConfigureAwait(false);
        return true;
    }

    private MigrationCertificates? Certificates(LiveGuest guest, string endpoint, Dictionary<string, string>? files)
    {
        try
        {
            files ??= settings.MigrationTlsDirectory is { } own ? MigrationCertificates.Read(own, endpoint) : null;
            return files is null ? null : MigrationCertificates.For(guest.Process.Id, files);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new QmpException($"Cannot pass the migration's certificates to QEMU: {e.Message}");
        }
    }
}
