using System.Globalization;
using AkkaHa.Core.Model;

namespace AkkaHa.Simulation.Scenarios;

/// <summary>The syntax of commands, states and durations in scenario files.</summary>
internal static class ScenarioSyntax
{
    private const string Commands =
        "power NODE on|off, network NODE on|off, reboot NODE, shutdown NODE, crm NODE stop|start, restart-daemon NODE, maintenance NODE on|off, delay Ns, "
        + "state ID STATE, migrate ID NODE, relocate ID NODE, manual-migrate ID NODE, stop ID Ns, "
        + "add ID NODE STATE, remove ID, disarm, arm, release NODE, "
        + "cluster-shutdown Ns, admission-control on|off, auto-protect on|off, create ID NODE";

    /// <summary>Why a command is invalid, as the end of a sentence; null if it is valid.</summary>
    public static string? Problem(string line, Func<string, bool> isNode) => line.Split(' ') switch
    {
        ["power" or "network" or "maintenance", var node, "on" or "off"] => NodeProblem(node, isNode),
        ["crm", var node, "stop" or "start"] => NodeProblem(node, isNode),
        ["reboot" or "shutdown" or "restart-daemon" or "release", var node] => NodeProblem(node, isNode),
        ["disarm" or "arm"] => null,
        ["admission-control" or "auto-protect", "on" or "off"] => null,
        ["delay" or "cluster-shutdown", var time] => TimeProblem(time),
        ["stop", var id, var time] => IdProblem(id) ?? TimeProblem(time),
        ["remove", var id] => IdProblem(id),
        ["state", var id, var state] => IdProblem(id) ?? StateProblem(state),
        ["migrate" or "relocate" or "manual-migrate" or "create", var id, var node] =>
            IdProblem(id) ?? NodeProblem(node, isNode),
        ["add", var id, var node, var state] => IdProblem(id) ?? NodeProblem(node, isNode) ?? StateProblem(state),
        _ => $"expected one of: {Commands}",
    };

    /// <summary>Parses an enum value in lower case; null if there is none.</summary>
    public static T? Parse<T>(string text)
        where T : struct, Enum => Enum.GetValues<T>().Where(v => Of(v) == text).Select(v => (T?)v).FirstOrDefault();

    /// <summary>Formats a value as in the files.</summary>
    public static string Of<T>(T value)
        where T : struct, Enum => value.ToString().ToLowerInvariant();

    public static string AnyOf<T>()
        where T : struct, Enum => string.Join(", ", Enum.GetValues<T>().Select(Of));

    /// <summary>Parses a duration such as 20s; null if it is invalid.</summary>
    public static TimeSpan? Time(string text) =>
        text.EndsWith('s')
        && double.TryParse(text[..^1], NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var seconds)
        && seconds <= 1e6
            ? TimeSpan.FromSeconds(seconds)
            : null;

    private static string? NodeProblem(string node, Func<string, bool> isNode) => isNode(node) ? null : $"there is no node {node}";

    private static string? IdProblem(string id) =>
        ResourceId.TryParse(id, out _) ? null : $"'{id}' is not a resource id; expected vm:N or ct:N";

    private static string? TimeProblem(string time) =>
        Time(time) is null ? $"'{time}' is not a duration; expected seconds, such as 20s" : null;

    private static string? StateProblem(string state) =>
        Parse<RequestedState>(state) is null ? $"'{state}' is not a state; expected {AnyOf<RequestedState>()}" : null;
}
