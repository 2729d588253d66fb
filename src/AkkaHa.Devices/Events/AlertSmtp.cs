using System.Net.Security;
using System.Runtime.CompilerServices;
using System.Security.Cryptography.X509Certificates;
using AkkaHa.Devices.Linux.Security;
using MailKit;
using MailKit.Net.Smtp;
using MailKit.Security;
using MimeKit;

namespace AkkaHa.Devices.Events;

/// <summary>The SMTP server that takes alert mail.</summary>
/// <param name="Host">Its name or address.</param>
/// <param name="Port">Its port.</param>
/// <param name="From">The sender's address.</param>
internal sealed record SmtpSettings(string Host, int Port, string From)
{
    public bool UsesTls { get; init; } = true;

    /// <summary>A PEM file with the authorities to trust; null for those of the host.</summary>
    public string? Authority { get; init; }

    public (string User, string PasswordFile)? Login { get; init; }
}

/// <summary>Hands mail to an SMTP server.</summary>
internal sealed class AlertSmtp(SmtpSettings server, TimeSpan timeout, TimeProvider time)
{
    private const int ImplicitTlsPort = 465;

    // Never "if available": whoever can change the server's greeting could then read the password.
    private SecureSocketOptions Security => !server.UsesTls ? SecureSocketOptions.None
        : server.Port == ImplicitTlsPort ? SecureSocketOptions.SslOnConnect
        : SecureSocketOptions.StartTls;

    /// <returns>Null on success, or else the reason.</returns>
    public Task<string?> SendAsync(Mail mail) =>
        // False in the native program, whose compiler then trims away the library.
        RuntimeFeature.IsDynamicCodeSupported ? TrySendAsync(mail) : throw new PlatformNotSupportedException();

    private async Task<string?> TrySendAsync(Mail mail)
    {
        using var deadline = new CancellationTokenSource(timeout, time);
        try
        {
            await SendAsync(mail, deadline.Token).ConfigureAwait(false);
            return null;
        }
        catch (OperationCanceledException)
        {
            return FormattableString.Invariant($"{server.Host} did not answer within {timeout.TotalSeconds:0.#} s");
        }
        catch (SslHandshakeException e)
        {
            return $"TLS with {server.Host} failed: {e.GetBaseException().Message.TrimEnd('.')}. "
                + "For a private authority, set akkaha.alerts.smtp.authority";
        }
        // The library's exceptions have no common base.
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return $"{server.Host} did not take the mail: {e.Message.ReplaceLineEndings(" ")}";
        }
    }

    private async Task SendAsync(Mail mail, CancellationToken stop)
    {
        using var message = new MimeMessage { Subject = mail.Subject, Body = new TextPart { Text = mail.Body } };
        message.From.Add(MailboxAddress.Parse(server.From));
        message.To.AddRange(InternetAddressList.Parse(mail.To));
        message.Headers.Add("Auto-Submitted", "auto-generated");
        using var client = new Client(server.Authority) { CheckCertificateRevocation = false };
        await client.ConnectAsync(server.Host, server.Port, Security, stop).ConfigureAwait(false);
        if (server.Login is var (user, passwordFile))
            await client.AuthenticateAsync(user, SecretFile.Read(passwordFile), stop).ConfigureAwait(false);
        await client.SendAsync(new SendRequest(message), stop).ConfigureAwait(false);
        // The server has the mail, so a failure from here on must not send it again.
        await client.DisconnectAsync(quit: true, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private sealed class Client(string? authority) : SmtpClient
    {
        protected override SslClientAuthenticationOptions GetSslClientAuthenticationOptions(
            string host, RemoteCertificateValidationCallback remoteCertificateValidationCallback)
        {
            var options = base.GetSslClientAuthenticationOptions(host, remoteCertificateValidationCallback);
            // The library's own callback has exceptions for some providers. The platform's check has none.
            options.RemoteCertificateValidationCallback = null;
            if (authority is null)
                return options;
            options.CertificateChainPolicy = new()
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                RevocationMode = X509RevocationMode.NoCheck,
            };
            options.CertificateChainPolicy.CustomTrustStore.ImportFromPemFile(authority);
            return options;
        }
    }
}
