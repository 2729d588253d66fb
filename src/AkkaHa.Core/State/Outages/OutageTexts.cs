using System.Globalization;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;

namespace AkkaHa.Core.State.Outages;

/// <summary>The sentences in which alerts, events, drill reports and the web page describe an outage.</summary>
internal static class OutageTexts
{
    private const int MostNamed = 10;

    /// <summary>What failed, and how far the recovery is.</summary>
    public static string Summary(Outage outage) => $"{Failure(outage)}; {Outcome(outage)}";

    public static string Beginning(Outage outage)
    {
        var guests = Named(outage.Guests.Values, Title);
        var next = outage.Guests.IsEmpty ? "It ran no guests"
            : outage.Cause == OutageCause.Rebooted ? $"To be started again: {guests}"
            : $"Its guests wait for proof that it is off: {guests}";
        return Sentences($"{Failure(outage)}: {outage.Reason}", next);
    }

    /// <summary>The whole record.</summary>
    public static string Report(Outage outage)
    {
        if (!outage.IsOfNode)
            return Sentences(Summary(outage), outage.Reason.Length > 0 ? $"Cause: {outage.Reason}" : null);
        var recovered = outage.Guests.Values.Where(guest => guest.State == GuestOutcome.Recovered).ToList();
        var open = OpenItems(outage);
        return Sentences(
            Summary(outage),
            ProvenBy(outage) is { } by ? $"Proven off {After(outage, outage.Proof!.At)} by {by}" : null,
            recovered.Count == 0 ? null : $"Recovered: {Named(recovered, guest => Recovery(outage, guest))}",
            open.Count == 0 ? null : $"Still open: {string.Join("; ", open)}");
    }

    public static string? ProvenBy(Outage outage) => outage.Proof switch
    {
        null => null,
        { Kind: ProofKind.NewBoot } => "its new boot",
        { Kind: ProofKind.EmptyBoot or ProofKind.CleanLeave } => "its own report that it runs no guests",
        { Kind: ProofKind.Device, By: var device } => $"its fence device {device}",
        { By: var by } => by,
    };

    public static List<string> OpenItems(Outage outage)
    {
        List<string> items = [];
        if (outage.Guests.Values.Where(guest => guest.IsWaiting).ToList() is [_, ..] down)
            items.Add($"{Named(down, Title)} {(down.Count == 1 ? "is" : "are")} down");
        if (outage.IsNodeAway)
            items.Add($"{outage.Node} {(outage.Proof is null ? "is not proven off" : "has not returned")}");
        return items;
    }

    public static TimeSpan? Downtime(Outage outage, OutageGuest guest) =>
        guest.State == GuestOutcome.Recovered ? Since(outage, guest.RunsAt) : null;

    private static string Failure(Outage outage) => (outage.Drill is null ? "" : "Drill: ") + outage.Cause switch
    {
        OutageCause.Lost or OutageCause.Rebooted => $"{outage.Node} failed",
        OutageCause.PoweredOff => $"{outage.Node} was powered off",
        OutageCause.Crashed => $"{Title(outage.Guests.Values.First())} crashed on {outage.Node}",
        OutageCause.Storage => $"{Title(outage.Guests.Values.First())} lost its storage on {outage.Node}",
        _ => throw new InvariantViolation($"the outage of {outage.Node} has the unknown cause {outage.Cause}"),
    };

    private static string Outcome(Outage outage)
    {
        var guests = outage.Guests.Values.Where(guest => guest.State != GuestOutcome.Dismissed).ToList();
        var last = guests.Where(guest => guest.State == GuestOutcome.Recovered).Max(guest => guest.RunsAt);
        var count = FormattableString.Invariant($"{guests.Count(guest => guest.Runs)} of {guests.Count} guests");
        return (outage.IsOfNode, guests) switch
        {
            (true, []) => outage.Guests.IsEmpty ? "it ran no guests" : "none of its guests is to run any more",
            (false, []) => "it is not to run any more",
            (false, [{ IsWaiting: true }]) => "it is down",
            (false, [var guest]) =>
                last is null ? "it kept running" : $"it runs again on {guest.To} {After(outage, last)}",
            _ when last is not null => $"{count} run again {After(outage, last)}",
            _ => guests.Exists(guest => guest.Runs) ? $"it is back, and {count} kept running" : $"{count} run again",
        };
    }

    private static string Recovery(Outage outage, OutageGuest guest) =>
        $"{Title(guest)} on {guest.To} {After(outage, guest.RunsAt)}";

    private static string After(Outage outage, DateTimeOffset? end)
    {
        var time = Since(outage, end);
        var text = time.TotalSeconds < 10 ? time.TotalSeconds.ToString("0.# 's'", CultureInfo.InvariantCulture)
            : time.TotalMinutes < 10 ? time.TotalSeconds.ToString("0 's'", CultureInfo.InvariantCulture)
            : time.TotalHours < 3 ? time.TotalMinutes.ToString("0 'min'", CultureInfo.InvariantCulture)
            : time.TotalHours.ToString("0 'h'", CultureInfo.InvariantCulture);
        var isBeginningUnknown = outage is { Cause: OutageCause.Lost or OutageCause.Rebooted }
            && outage.BeganAt == outage.DetectedAt;
        return isBeginningUnknown ? $"{text} after its detection" : $"after {text}";
    }

    private static TimeSpan Since(Outage outage, DateTimeOffset? end) =>
        end > outage.BeganAt ? end.Value - outage.BeganAt : TimeSpan.Zero;

    private static string Title(OutageGuest guest) => GuestTitles.Of(guest.Id, guest.Name);

    private static string Named(IEnumerable<OutageGuest> guests, Func<OutageGuest, string> text)
    {
        var all = guests.ToList();
        var more = all.Count > MostNamed ? FormattableString.Invariant($" and {all.Count - MostNamed} more") : "";
        return string.Join(", ", all.Take(MostNamed).Select(text)) + more;
    }

    private static string Sentences(params string?[] parts) =>
        string.Join(". ", parts.OfType<string>().Select(part => part.TrimEnd('.')));
}
