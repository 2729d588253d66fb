using System.Collections.Immutable;
using AkkaHa.Core.Model.Problems;

namespace AkkaHa.Devices.Events;

/// <summary>The alerts that a node has yet to deliver. No member blocks.</summary>
internal interface IAlertQueue
{
    ImmutableList<OwedAlert> Undelivered { get; }

    /// <summary>The channels that send events of this kind.</summary>
    IEnumerable<string> ChannelsOf(string kind);

    void Add(OwedAlert alert);

    /// <summary>Drops an alert that another node has taken over.</summary>
    void Withdraw(OwedAlert alert);
}
