using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Decisions.Failures;

/// <summary>Which hosts a LUN's SCSI reservation allows to write.</summary>
internal enum LunWriters
{
    /// <summary>The LUN is not reserved, so its keys have no effect.</summary>
    Everyone,

    Registrants,

    /// <summary>Only the path that holds the reservation. AkkaHa creates none of this type.</summary>
    Holder,
}

/// <summary>The reservation of one LUN, and the nodes that have a key on it.</summary>
internal sealed record LunKeys(string Lun, LunWriters Writers, ImmutableHashSet<NodeName> Registered)
{
    /// <summary>A registered key that is configured for no node, if there is one.</summary>
    public ulong? UnknownKey { get; init; }
}
