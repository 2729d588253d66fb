using AkkaHa.Devices.Security;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node.State;

/// <summary>
/// Remembers in the data directory by which certificate a node is known. A daemon that was started without its <c>akkaha.tls</c> reached no other node, and was
/// fenced with its guests.
/// </summary>
/// <param name="dataDirectory">The node's data directory.</param>
internal sealed class TlsMemory(string dataDirectory)
{
    private string Note => Path.Combine(dataDirectory, "tls");

    /// <summary>The settings with the certificate that the node goes on with, and takes note of it.</summary>
    /// <param name="settings">The settings as they are written.</param>
    /// <param name="tell">Told when they are not followed.</param>
    public NodeSettings Keep(NodeSettings settings, Action<string> tell)
    {
        if (settings.Tls is { } tls)
        {
            string[] now = [Path.GetFullPath(tls.Certificate), Full(tls.PasswordFile), Full(tls.Authority)];
            // A disk that is full keeps no daemon from starting that wrote the same before.
            if (!File.Exists(Note) || !File.ReadAllLines(Note).SequenceEqual(now))
                File.WriteAllLines(Note, now);
        }
        else if (settings.GoesWithoutTls)
            File.Delete(Note);
        if (Missing(settings) is not { } last)
            return settings;
        tell(Text(settings, last));
        return settings with { Tls = last };
    }

    /// <summary>A sentence if the certificate was left out by mistake; else null.</summary>
    public string? Problem(NodeSettings settings) => Missing(settings) is { } last ? Text(settings, last) : null;

    private static string Text(NodeSettings settings, TlsSettings last) =>
        $"akkaha.tls is no longer set, but the other nodes would fence {settings.Node} without its certificate, "
        + $"so it keeps using {last.Certificate}. Restore the setting, or disable TLS with akkaha.tls.certificate "
        + "= none on all nodes.";

    private TlsSettings? Missing(NodeSettings settings)
    {
        if (settings.Tls is not null || settings.GoesWithoutTls || !File.Exists(Note) || File.ReadAllLines(Note) is not [var certificate, var password, var authority])
            return null;
        var last = new TlsSettings(certificate, OrNull(password), OrNull(authority));
        return CertificateLook.CanBeRead(last.Files) ? last : null;
    }

    private static string Full(string? path) => path is null ? "" : Path.GetFullPath(path);

    private static string? OrNull(string text) => text.Length == 0 ? null : text;
}
