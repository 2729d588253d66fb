using System.Collections.Immutable;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Node.Settings;

/// <summary>How people are told of events that need them.</summary>
/// <param name="Command">The program and its arguments; empty where none is run.</param>
/// <param name="Events">The kinds of events that are told.</param>
/// <param name="Timeout">How long one may take on each way.</param>
public sealed record AlertSettings(ImmutableList<string> Command, ImmutableSortedSet<string> Events, TimeSpan Timeout)
{
    /// <summary>Who gets mail; null for nobody.</summary>
    public string? Mail { get; init; }

    /// <summary>What gets each event by HTTP; null for nothing.</summary>
    public Uri? WebHook { get; init; }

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
        return new AlertSettings(section.Texts("command"), [.. events], section.Duration("timeout", TimeSpan.FromMilliseconds(100), TimeSpan.FromHours(1)))
        {
            Mail = mail,
            WebHook = section.TextOrNone("web-hook") is not { } hook ? null
                : Uri.TryCreate(hook, UriKind.Absolute, out var address) && address.Scheme is "http" or "https" ? address
                : throw section.Wrong("web-hook", "is not a URL; expected one that begins with https:// or http://"),
        };
    }
}
