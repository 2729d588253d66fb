using System.Collections.Immutable;

namespace AkkaHa.Core.State.Outages;

/// <summary>Bounds the records of past outages, which every snapshot carries.</summary>
internal static class OutageRetention
{
    /// <summary>Nodes and guests are counted apart, so that a crashing guest displaces no node's outage.</summary>
    public const int MaxOfEachKind = 25;

    public const int MaxGuests = 2000;

    /// <summary>Current outages are always kept. There is at most one for each node and one for each guest.</summary>
    public static ImmutableList<Outage> Trim(ImmutableList<Outage> outages)
    {
        var (ofNodes, ofGuests, guests) = (0, 0, 0);
        for (var at = outages.Count - 1; at >= 0; at--)
        {
            var outage = outages[at];
            if (outage.IsCurrent || outage.OwesAlert)
                continue;
            var number = outage.IsOfNode ? ++ofNodes : ++ofGuests;
            if (number > MaxOfEachKind || guests >= MaxGuests)
                outages = outages.RemoveAt(at);
            guests += outage.Guests.Count;
        }

        return outages;
    }
}
