using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State;

/// <summary>
/// Records a confirmed split: several nodes run one guest. The copy of the latest order stays, all others are ordered
/// to stop, and the resource waits in error for an operator.
/// </summary>
/// <param name="Id">The resource.</param>
/// <param name="Copies">The sessions that report a copy.</param>
internal sealed record DeclareSplit(ResourceId Id, ImmutableList<Session> Copies) : LogCommand
{
    /// <summary>Whether it ends an aborted migration, which could wait hours for its destination's proof.</summary>
    public bool EndsMigration { get; init; }

    /// <summary>Sets <see cref="ResourceRecord.HasRunTwice"/>. False in entries of earlier versions.</summary>
    internal bool MarksGuest { get; init; } = true;
}
