using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Log;

/// <summary>The state machine's state at one index: immutable, and opaque to the log.</summary>
internal interface IStateSnapshot
{
    /// <summary>A short description for operators and transcripts.</summary>
    string Describe();
}

/// <summary>Replaces all entries up to an index, so that a log can be compacted.</summary>
/// <param name="Index">The last entry it covers; it is committed.</param>
/// <param name="Epoch">That entry's epoch.</param>
/// <param name="Configuration">The newest configuration at that index.</param>
/// <param name="State">The state after that entry.</param>
internal sealed record LogSnapshot(long Index, Epoch Epoch, Configuration Configuration, IStateSnapshot State);
