using AkkaHa.Devices.Linux.Security;

namespace AkkaHa.Node.Settings;

/// <summary>Reads <c>akkaha.tls</c> from a node's or an operator's file.</summary>
internal static class TlsSettingsReader
{
    /// <summary>Reads the section from a file; null if it names no certificate.</summary>
    /// <exception cref="SettingsException">
    /// The file cannot be read, or the files that it names are unusable.
    /// </exception>
    public static TlsSettings? ReadFile(string path)
    {
        var section = new SettingsFile(path, SettingsReader.Parse(path)).Root.Child("akkaha").Child("tls");
        section.RefuseUnknown();
        return Read(section);
    }

    internal static bool IsNone(Section section) => section.TextOrNone("certificate") == "none";

    internal static TlsSettings? Read(Section section)
    {
        var certificate = IsNone(section) ? null : section.TextOrNone("certificate");
        var password = section.TextOrNone("password-file");
        var authority = section.TextOrNone("authority");
        if (certificate is null)
        {
            return password is null && authority is null
                ? null
                : throw section.Wrong(
                    "certificate",
                    "is not set, but a password or an authority is; expected the path of a PKCS#12 file");
        }

        // Anyone who can read it can act as a node of the cluster.
        if (SecretFile.Problem(certificate) is { } open)
            throw section.Wrong("certificate", $"cannot be used: {open}");
        if (password is not null && SecretFile.Problem(password) is { } problem)
            throw section.Wrong("password-file", $"cannot be used: {problem}");
        if (authority is null)
        {
            throw section.Wrong(
                "authority",
                "is not set; expected the path of the cluster's ca.pem, or system to accept any certificate that this "
                + "host trusts");
        }

        return new TlsSettings(certificate, password, authority == "system" ? null : authority);
    }
}
