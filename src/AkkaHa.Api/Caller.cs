using System.Net;
using System.Security.Claims;
using AkkaHa.Devices.Linux.Network;

namespace AkkaHa.Api;

/// <summary>The authenticated sender of a request.</summary>
/// <param name="Name">USER@HOST, recorded with each change.</param>
/// <param name="Role">The caller's permissions.</param>
internal sealed record Caller(string Name, Role Role)
{
    private const string DelegateClaim = "akkaha:delegate";

    /// <summary>Whether the caller may name another user for the event log, as root's commands do.</summary>
    public bool MayActForOthers { get; init; }

    /// <summary>A local user. Root and the daemon's own user are administrators; all others get this role.</summary>
    public static Caller Of(PeerUser user, Role others) =>
        new($"{user.Name}@{Environment.MachineName}", user.IsTrusted ? Role.Admin : others)
        {
            MayActForOthers = user.IsTrusted,
        };

    public static Caller Of(string name, IPAddress? from, Role role) =>
        new($"{name}@{(from is { IsIPv4MappedToIPv6: true } ? from.MapToIPv4() : from)}", role);

    public static Caller Of(ClaimsPrincipal user) =>
        new(user.Identity!.Name!, Enum.Parse<Role>(user.FindFirstValue(ClaimTypes.Role)!))
        {
            MayActForOthers = user.HasClaim(DelegateClaim, bool.TrueString),
        };

    public ClaimsPrincipal ToPrincipal(string scheme) => new(new ClaimsIdentity(
        [new(ClaimTypes.Name, Name), new(ClaimTypes.Role, $"{Role}"), new(DelegateClaim, $"{MayActForOthers}")],
        scheme));
}
