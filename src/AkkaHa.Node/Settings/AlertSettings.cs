using System.Collections.Immutable;
using AkkaHa.Devices.Events;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Node.Settings;

/// <summary>How alerts are sent.</summary>
/// <param name="Command">The program to run and its arguments; empty for none.</param>
/// <param name="Events">The event kinds that raise an alert.</param>
/// <param name="Timeout">The timeout of each channel.</param>
internal sealed record AlertSettings(ImmutableList<string> Command, ImmutableSortedSet<string> Events, TimeSpan Timeout)
{
    /// <summary>The mail recipients; null for none.</summary>
    public string? Mail { get; init; }

    /// <summary>The server for that mail; null for the host's sendmail.</summary>
    public SmtpSettings? Smtp { get; init; }

    /// <summary>The webhook that receives each alert; null for none.</summary>
    public Uri? WebHook { get; init; }

    /// <summary>The name of the cluster in alerts; null for the names of its nodes.</summary>
    public string? Cluster { get; init; }

    // A list that was written for 0.5.0 expects the end of a node's outage as 'problem-cleared'.
    private static ImmutableSortedSet<string> WithEnds(ImmutableList<string> events) =>
        [.. events.Contains(EventKinds.ProblemCleared) ? events.Add(EventKinds.OutageEnded) : events];

    internal static AlertSettings Read(Section section)
    {
        var events = section.Texts("events");
        if (events.Find(kind => !EventKinds.All.Contains(kind)) is { } unknown)
            throw section.Wrong(
                "events",
                $"contains the unknown event kind {unknown}; expected any of {string.Join(", ", EventKinds.All)}");
        var mail = section.TextOrNone("mail");
        if (mail?.Any(char.IsControl) == true)
            throw section.Wrong("mail", "has more than one line; expected comma-separated addresses");
        return new AlertSettings(
            section.Texts("command"), WithEnds(events),
            section.Duration("timeout", TimeSpan.FromMilliseconds(100), TimeSpan.FromHours(1)))
        {
            Mail = mail,
            Cluster = section.TextOrNone("cluster"),
            Smtp = SmtpSettingsReader.Read(section, mail),
            WebHook = section.TextOrNone("web-hook") is not { } hook ? null
                : Uri.TryCreate(hook, UriKind.Absolute, out var address) && address.Scheme is "http" or "https" ? address
                : throw section.Wrong("web-hook", "is not a URL; expected one that begins with https:// or http://"),
        };
    }
}
