using AkkaHa.Core.Model;
using AkkaHa.Core.State.Outages;

namespace AkkaHa.Node.Answers;

/// <summary>Converts outages to the API's records.</summary>
internal static class OutageAnswers
{
    /// <summary>Newest first.</summary>
    public static IReadOnlyList<Client.Outage> ToApi(IEnumerable<Outage> outages) => [.. outages.Select(Of).Reverse()];

    public static Client.Outage Of(Outage outage) => new()
    {
        Id = outage.Id,
        Cause = outage.Cause == OutageCause.PoweredOff ? "powered-off" : outage.Cause.Word(),
        Subject = outage.Subject,
        Node = outage.Node.Value,
        Drill = outage.Drill,
        Reason = outage.Reason,
        BeganAt = outage.BeganAt,
        DetectedAt = outage.DetectedAt,
        ProvenAt = outage.Proof?.At,
        ProvenBy = OutageTexts.ProvenBy(outage),
        EndedAt = outage.EndedAt,
        BackAt = outage.BackAt,
        Summary = OutageTexts.Summary(outage),
        Open = OutageTexts.OpenItems(outage),
        Guests = [.. outage.Guests.Values.Select(guest => Of(outage, guest))],
    };

    private static Client.OutageGuest Of(Outage outage, OutageGuest guest) => new(
        $"{guest.Id}",
        guest.Name,
        guest.State == GuestOutcome.KeptRunning ? "kept-running" : guest.State.Word(),
        guest.To?.Value,
        OutageTexts.Downtime(outage, guest) is { } down ? Math.Round(down.TotalSeconds, 3) : null);
}
