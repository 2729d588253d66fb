using System.ComponentModel;
using System.Reflection;
using AkkaHa.Node.Hocon;
using AkkaHa.Node.Settings;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Tests;

/// <summary>Generates <c>docs/events.md</c>.</summary>
internal static class EventReference
{
    public static string Page()
    {
        var defaults = new SettingsFile("defaults", HoconConfigurationFactory.ParseString("")).Root;
        var alerting = AlertSettings.Read(defaults.Child("akkaha").Child("alerts")).Events;
        return $"""
            # Kinds of events

            `akkaha events` shows these kinds, and `alerts.events` chooses those that [alert](monitoring.md).
            This page is generated from `EventKinds.cs`.

            ## Alert by default

            {Table(alerting)}

            ## Recorded only

            {Table(EventKinds.All.Except(alerting))}

            """;
    }

    private static string Table(IEnumerable<string> kinds) => "kind | meaning\n--- | ---\n"
        + string.Join('\n', kinds.Order(StringComparer.Ordinal).Select(kind => $"`{kind}` | {Meaning(kind)}"));

    private static string Meaning(string kind) =>
        typeof(EventKinds).GetFields().Single(field => kind.Equals(field.GetRawConstantValue()))
            .GetCustomAttribute<DescriptionAttribute>()?.Description
        ?? throw new InvalidOperationException($"The event kind {kind} has no [Description].");
}
