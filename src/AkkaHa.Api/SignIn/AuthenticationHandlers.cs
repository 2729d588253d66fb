using System.Text;
using System.Text.Encodings.Web;
using AkkaHa.Devices.Linux.Security;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace AkkaHa.Api.SignIn;

/// <summary>An authentication scheme that identifies a <see cref="Caller"/>.</summary>
internal abstract class CallerHandler(IOptionsMonitor<AuthenticationSchemeOptions> options)
    : AuthenticationHandler<AuthenticationSchemeOptions>(options, NullLoggerFactory.Instance, UrlEncoder.Default)
{
    protected static RefusedException Unauthorized(string reason) => new(StatusCodes.Status401Unauthorized, reason);

    /// <summary>Returns null if the request has no credentials of this scheme.</summary>
    /// <exception cref="RefusedException">The credentials are invalid.</exception>
    protected abstract ValueTask<Caller?> IdentifyAsync();

    protected sealed override async Task<AuthenticateResult> HandleAuthenticateAsync()
    {
        try
        {
            return await IdentifyAsync().ConfigureAwait(false) is { } caller
                ? AuthenticateResult.Success(new AuthenticationTicket(caller.ToPrincipal(Scheme.Name), Scheme.Name))
                : AuthenticateResult.NoResult();
        }
        catch (RefusedException e)
        {
            return AuthenticateResult.Fail(e);
        }
    }
}

/// <summary>The user that the kernel reported for the Unix socket's connection.</summary>
internal sealed class PeerHandler(IOptionsMonitor<AuthenticationSchemeOptions> options) : CallerHandler(options)
{
    protected override ValueTask<Caller?> IdentifyAsync() => new(Context.Features.Get<Caller>());
}

/// <summary>A client certificate of the cluster's CA. A password or a token takes precedence.</summary>
internal sealed class CertificateHandler(
    IOptionsMonitor<AuthenticationSchemeOptions> options, ServerTls tls, Revocable revocable) : CallerHandler(options)
{
    protected override ValueTask<Caller?> IdentifyAsync()
    {
        var hasPassword = Request.Headers.Authorization.ToString().Length > 0;
        if (hasPassword || Context.Connection.ClientCertificate is not { } certificate)
            return default;
        if (tls.Refusal(certificate) is { } refusal)
            throw Unauthorized(refusal);
        revocable.Admit(Context, certificate.Facts());
        // A certificate without a role is also valid on the cluster port, which accepts any command.
        var role = ServerTls.RoleOf(certificate) is { } roleName ? UserFile.RoleOf(roleName) ?? Role.Viewer : Role.Admin;
        return new(Caller.Of(ServerTls.NameOf(certificate), Context.Connection.RemoteIpAddress, role));
    }
}

/// <summary>An API token, as a bearer token (RFC 6750).</summary>
internal sealed class TokenHandler(IOptionsMonitor<AuthenticationSchemeOptions> options, Revocable revocable)
    : CallerHandler(options)
{
    private const string Prefix = "Bearer ";

    public static bool IsBearer(string header) => header.StartsWith(Prefix, StringComparison.OrdinalIgnoreCase);

    protected override ValueTask<Caller?> IdentifyAsync()
    {
        var header = Request.Headers.Authorization.ToString();
        if (!IsBearer(header))
            return default;
        // Prometheus passes on the byte order mark of a token's file.
        var token = revocable.Admit(Context, header[Prefix.Length..].Trim().TrimStart('\uFEFF'));
        // No user name has a colon, so events cannot confuse the two.
        var role = UserFile.RoleOf(token.Role) ?? Role.Viewer;
        return new(Caller.Of($"token:{token.Name}", Context.Connection.RemoteIpAddress, role));
    }
}

/// <summary>HTTP Basic authentication.</summary>
internal sealed class PasswordHandler(IOptionsMonitor<AuthenticationSchemeOptions> options, Passwords? passwords = null)
    : CallerHandler(options)
{
    private const string Prefix = "Basic ";

    protected override async ValueTask<Caller?> IdentifyAsync()
    {
        if (Request.Headers.Authorization.ToString() is not { Length: > 0 } header || TokenHandler.IsBearer(header))
            return null;
        var (name, password) = Parse(header);
        if (passwords is null)
            throw Unauthorized("password sign-in is not configured; set akkaha.api.users");
        var from = Context.Connection.RemoteIpAddress;
        var user = await passwords.Check(name, password, from, Context.RequestAborted).ConfigureAwait(false);
        return Caller.Of(user.Name, from, user.Role);
    }

    private static (string Name, string Password) Parse(string header)
    {
        var bytes = new byte[header.Length];
        return header.StartsWith(Prefix, StringComparison.OrdinalIgnoreCase)
            && Convert.TryFromBase64String(header[Prefix.Length..].Trim(), bytes, out var length)
            && Encoding.UTF8.GetString(bytes, 0, length).Split(':', 2) is [var name, var password]
                ? (name, password)
                : throw Unauthorized(
                    "invalid Authorization header; expected Basic with a user name and password, or a Bearer token");
    }
}
