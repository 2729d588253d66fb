using AkkaHa.Core.State.Credentials;
using AkkaHa.Devices.Linux.Security;
using Microsoft.AspNetCore.Http;

namespace AkkaHa.Api.SignIn;

/// <summary>
/// Checks certificates and tokens against the node's <see cref="AccessList"/>: at sign-in, and again for each message
/// of the request, because an event stream lasts for hours.
/// </summary>
internal sealed class Revocable(AccessList? list, TimeProvider time)
{
    private delegate bool Check(Role needed);

    /// <summary>Repeats the check of the request's credential. Returns whether that may only read for now.</summary>
    /// <exception cref="RefusedException">It is no longer valid, or not enough.</exception>
    public static bool CheckAgain(HttpContext http, Role needed) =>
        http.Items[typeof(Check)] is Check check && check(needed);

    /// <exception cref="RefusedException">The certificate is revoked, or may be.</exception>
    public void Admit(HttpContext http, CertificateFacts certificate) => Admit(http, () =>
    {
        if (list?.Book.RevocationOf(certificate) is { } revocation)
            throw Unauthorized($"the certificate of {certificate.Name} was revoked on {revocation.At:u}");
        if (time.GetUtcNow() > certificate.Expires)
            throw Unauthorized($"the certificate of {certificate.Name} expired on {certificate.Expires:u}");
    });

    /// <exception cref="RefusedException">The token is not valid, or may not be.</exception>
    public ApiToken Admit(HttpContext http, string secret)
    {
        Admit(http, () => Valid(secret));
        return Valid(secret);
    }

    private static RefusedException Unauthorized(string reason) => new(StatusCodes.Status401Unauthorized, reason);

    private void Admit(HttpContext http, Action validate)
    {
        // A node that has lost quorum still shows its last state, which is when monitoring needs it most.
        Check check = needed =>
        {
            var standing = list?.Standing ?? ListStanding.Current;
            validate();
            return standing == ListStanding.Unconfirmed || (standing == ListStanding.Lapsed && needed > Role.Viewer)
                ? throw Unavailable()
                : standing == ListStanding.Lapsed;
        };
        check(Role.Viewer);
        http.Items[typeof(Check)] = check;
    }

    private RefusedException Unavailable() => new(StatusCodes.Status503ServiceUnavailable, list!.NotCurrentReason);

    private ApiToken Valid(string secret) => TokenSecret.Find(list?.Book.Tokens ?? [], secret) switch
    {
        // It may have been created while this node was away.
        null when list is { Standing: not ListStanding.Current } => throw Unavailable(),
        null => throw Unauthorized("unknown token; create one with 'akkaha api token create'"),
        { RevokedAt: { } at } token => throw Unauthorized($"the token {token.Name} was revoked on {at:u}"),
        var token when !token.IsValid(time.GetUtcNow()) =>
            throw Unauthorized($"the token {token.Name} expired on {token.Expires:u}"),
        var token => token,
    };
}
