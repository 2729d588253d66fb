using AkkaHa.Devices.Events;
using AkkaHa.Devices.Linux.Network;

namespace AkkaHa.Node.Settings;

/// <summary>Reads <c>akkaha.alerts.smtp</c>.</summary>
internal static class SmtpSettingsReader
{
    private const int SubmissionPort = 587;

    /// <summary>Null if no server is set.</summary>
    public static SmtpSettings? Read(Section alerts, string? recipients)
    {
        var smtp = alerts.Child("smtp");
        var (usesTls, authority, from) = (smtp.Flag("tls"), smtp.TextOrNone("authority"), smtp.TextOrNone("from"));
        var login = Login(smtp, usesTls);
        if (smtp.TextOrNone("server") is not { } server)
            return null;
        var (host, port) = HostText.Split(server) ?? (server, SubmissionPort);
        if (Uri.CheckHostName(host) == UriHostNameType.Unknown)
            throw smtp.Wrong("server", $"is '{server}'; expected HOST or HOST:PORT");
        if (recipients is null || !recipients.Split(',').All(IsAddress))
            throw alerts.Wrong("mail", "needs full addresses for an SMTP server, such as ha@example.org");
        if (from is not null && !IsAddress(from))
            throw smtp.Wrong("from", $"is '{from}'; expected an address such as ha@example.org");
        // Most servers take mail only from the account that signs in, or from a domain that exists.
        from ??= login is var (user, _) && IsAddress(user) ? user : recipients.Split(',')[0].Trim();
        return new(HostText.Bare(host), port, from) { UsesTls = usesTls, Authority = authority, Login = login };
    }

    private static (string User, string PasswordFile)? Login(Section smtp, bool usesTls)
    {
        var (user, file) = (smtp.TextOrNone("user"), smtp.TextOrNone("password-file"));
        if (user is null && file is null)
            return null;
        if (user is null || file is null)
            throw smtp.Wrong(user is null ? "user" : "password-file", "is missing; a login needs both");
        return usesTls ? (user, file) : throw smtp.Wrong("tls", "is off, so the password would be sent unencrypted");
    }

    private static bool IsAddress(string text) =>
        text.Trim().Split('@') is [{ Length: > 0 }, { Length: > 0 }] && !text.Any(char.IsControl);
}
