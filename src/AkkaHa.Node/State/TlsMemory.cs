using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node.State;

/// <summary>
/// Remembers a node's certificate in its data directory. A daemon started without its <c>akkaha.tls</c> would otherwise
/// reach no other node, and be fenced with its guests.
/// </summary>
internal sealed class TlsMemory(string dataDirectory)
{
    private string Note => Path.Combine(dataDirectory, "tls");

    /// <summary>Records the certificate, or warns and restores the last one if the setting is missing.</summary>
    public NodeSettings Keep(NodeSettings settings, Action<string> warn)
    {
        if (settings.Tls is { } tls)
        {
            string[] now = [Path.GetFullPath(tls.Certificate), Full(tls.PasswordFile), Full(tls.Authority)];
            // Writes only a change, so that a full disk does not keep the daemon from starting.
            if (!File.Exists(Note) || CheckedFile.ReadLines(Note)?.SequenceEqual(now) != true)
                CheckedFile.OverwriteLines(Note, now);
        }
        else if (settings.GoesWithoutTls)
            File.Delete(Note);
        if (Missing(settings) is not { } last)
            return settings;
        warn(Text(settings, last));
        return settings with { Tls = last };
    }

    /// <summary>A message if the certificate was omitted by mistake; otherwise null.</summary>
    public string? Problem(NodeSettings settings) => Missing(settings) is { } last ? Text(settings, last) : null;

    /// <summary>The certificate that the last daemon used; null if there was none, or it cannot be read.</summary>
    public TlsSettings? Last()
    {
        if (!File.Exists(Note) || CheckedFile.ReadLines(Note) is not [var certificate, var password, var authority])
            return null;
        var last = new TlsSettings(certificate, OrNull(password), OrNull(authority));
        return CertificateStatus.CanBeRead(last.Files) ? last : null;
    }

    private static string Text(NodeSettings settings, TlsSettings last) =>
        $"akkaha.tls is no longer set, but the other nodes would fence {settings.Node} without its certificate, "
        + $"so it keeps using {last.Certificate}. Restore the setting, or disable TLS with akkaha.tls.certificate "
        + "= none on all nodes.";

    private TlsSettings? Missing(NodeSettings settings) =>
        settings.Tls is null && !settings.GoesWithoutTls ? Last() : null;

    private static string Full(string? path) => path is null ? "" : Path.GetFullPath(path);

    private static string? OrNull(string text) => text.Length == 0 ? null : text;
}
