using System.Collections.Immutable;
using System.CommandLine;
using AkkaHa.Core.Model;

namespace AkkaHa.Cli.Commands.Guests;

/// <summary>The health check options of <c>add</c> and <c>set</c>.</summary>
internal sealed class HealthOptions
{
    private readonly Option<string?> _health = new("--health")
    {
        Description = "The health check: guest-agent (after the next start), tcp:HOST:PORT, an http or https URL, "
            + "command:NAME (from akkaha.health.commands), or none. A hung guest is reset, then relocated.",
    };

    private readonly Option<string?> _interval = new("--health-interval")
    {
        Description = "The time between health checks.",
    };

    private readonly Option<string?> _timeout = new("--health-timeout")
    {
        Description = "The timeout of each health check.",
    };

    private readonly Option<string?> _grace = new("--health-grace")
    {
        Description = "How long to ignore failures after a start or reset, until the first check passes.",
    };

    private readonly Option<int?> _failures = new("--health-failures")
    {
        Description = "The number of consecutive failures that mark the guest as hung.",
    };

    private readonly Option<int?> _resets = new("--health-resets")
    {
        Description = "The number of resets within the window before the guest is relocated.",
    };

    private readonly Option<string?> _window = new("--health-window")
    {
        Description = "The period in which resets are counted.",
    };

    public ImmutableList<Option> All => [_health, _interval, _timeout, _grace, _failures, _resets, _window];

    /// <summary>Applies the given options to a health check; null means that the guest has none.</summary>
    public HealthCheck? Apply(ParseResult parsed, HealthCheck? to)
    {
        var check = parsed.GetValue(_health) is { } text ? Named(text, to) : to;
        if (check is null)
        {
            return All.Skip(1).FirstOrDefault(o => parsed.GetResult(o) is { Implicit: false }) is { } unused
                ? throw new FormatException($"{unused.Name} requires --health: the guest has no health check.")
                : null;
        }

        return check with
        {
            Interval = Input.Duration(parsed, _interval) ?? check.Interval,
            Timeout = Input.Duration(parsed, _timeout) ?? check.Timeout,
            Grace = Input.Duration(parsed, _grace) ?? check.Grace,
            Failures = parsed.GetValue(_failures) is { } failures ? Input.AtLeast(1, failures, _failures.Name) : check.Failures,
            Resets = parsed.GetValue(_resets) is { } resets ? Input.AtLeast(0, resets, _resets.Name) : check.Resets,
            Window = Input.Duration(parsed, _window) ?? check.Window,
        };
    }

    // Changing the kind of probe keeps the check's intervals and limits.
    private static HealthCheck? Named(string text, HealthCheck? before)
    {
        if (text == "none")
            return null;
        var (kind, target) = text switch
        {
            "guest-agent" => (HealthKind.GuestAgent, ""),
            _ when text.StartsWith("tcp:", StringComparison.Ordinal) => (HealthKind.Tcp, text[4..]),
            _ when text.StartsWith("http:", StringComparison.Ordinal)
                || text.StartsWith("https:", StringComparison.Ordinal) => (HealthKind.Http, text),
            _ when text.StartsWith("command:", StringComparison.Ordinal) => (HealthKind.Command, text[8..]),
            _ => throw new FormatException(
                $"--health is '{text}': expected guest-agent, tcp:HOST:PORT, an http or https URL, command:NAME or none."),
        };
        var check = (before ?? new HealthCheck(kind, target)) with { Kind = kind, Target = target };
        return check.Problem is { } problem ? throw new FormatException($"--health is '{text}': {problem}.") : check;
    }
}
