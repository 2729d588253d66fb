using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Following;

/// <summary>One line of a platform's queue of requests.</summary>
internal abstract record HaRequest(string Line)
{
    public abstract record OfGuest(string Line, ResourceId Id) : HaRequest(Line);

    public sealed record Move(string Line, ResourceId Id, NodeName Target, MoveKind Kind) : OfGuest(Line, Id)
    {
        /// <summary>Parameters for the platform's migration, each as <c>NAME=VALUE</c>.</summary>
        public ImmutableList<string> Options { get; init; } = [];
    }

    /// <summary>A timeout of zero kills the guest.</summary>
    public sealed record Stop(string Line, ResourceId Id, TimeSpan Timeout) : OfGuest(Line, Id);

    public sealed record Maintenance(string Line, NodeName Node, bool Enable) : HaRequest(Line);

    public sealed record Disarm(string Line, bool FreezesGuests) : HaRequest(Line);

    public sealed record Arm(string Line) : HaRequest(Line);

    public sealed record Unknown(string Line) : HaRequest(Line);
}
