using System.Globalization;

namespace AkkaHa.Core.Model;

/// <summary>How a guest's health is probed.</summary>
public enum HealthKind
{
    /// <summary>The QEMU guest agent is pinged.</summary>
    GuestAgent,

    /// <summary>A TCP connection is opened to <c>HOST:PORT</c>.</summary>
    Tcp,

    /// <summary>A URL is fetched; a status below 400 passes.</summary>
    Http,

    /// <summary>A command from the node's configuration is run; exit code 0 passes.</summary>
    Command,
}

/// <summary>A guest's health check, and the reaction when it fails.</summary>
/// <param name="Kind">The kind of probe.</param>
/// <param name="Target">The address or command name; empty for the guest agent.</param>
public sealed record HealthCheck(HealthKind Kind, string Target)
{
    /// <summary>The time from the end of one check to the next.</summary>
    public TimeSpan Interval { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The time after which a check fails.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The time to boot after a start or reset. Failures are ignored until it ends or a check passes.
    /// </summary>
    public TimeSpan Grace { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>The consecutive failures after which a guest counts as hung.</summary>
    public int Failures { get; init; } = 3;

    /// <summary>How often a hung guest is reset within <see cref="Window"/> before it is relocated instead.</summary>
    public int Resets { get; init; } = 2;

    /// <summary>The time in which resets are counted.</summary>
    public TimeSpan Window { get; init; } = TimeSpan.FromHours(1);

    /// <summary>Why the check is invalid; null if it is valid.</summary>
    public string? Problem => Kind switch
    {
        HealthKind.GuestAgent when Target.Length > 0 => "the guest agent takes no target",
        HealthKind.Tcp when !IsEndpoint(Target) => $"'{Target}' is not HOST:PORT",
        HealthKind.Http when !Uri.TryCreate(Target, UriKind.Absolute, out var uri)
            || uri.Scheme is not ("http" or "https") => $"'{Target}' is not an http or https URL",
        HealthKind.Command when Target.Length == 0 => "it needs the name of a command in akkaha.health.commands",
        _ when Interval <= TimeSpan.Zero || Timeout <= TimeSpan.Zero || Window <= TimeSpan.Zero =>
            "its interval, its timeout and its window must be above 0",
        _ when Grace < TimeSpan.Zero => "its grace period is negative",
        _ when Failures < 1 => "the number of failures must be at least 1",
        _ when Resets < 0 => "the number of resets must be 0 or more",
        _ => null,
    };

    /// <summary>The probe as operators write it: <c>tcp:10.0.0.5:22</c>.</summary>
    public string Describe() => Kind switch
    {
        HealthKind.GuestAgent => "guest-agent",
        HealthKind.Tcp => $"tcp:{Target}",
        HealthKind.Http => Target,
        HealthKind.Command => $"command:{Target}",
        _ => throw new InvariantViolation($"the kind {Kind} of a health check is not known"),
    };

    private static bool IsEndpoint(string text)
    {
        var colon = text.LastIndexOf(':');
        return colon > 0
            && int.TryParse(text.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var port)
            && port is > 0 and < 65536;
    }
}
