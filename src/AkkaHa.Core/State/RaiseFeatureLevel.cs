using AkkaHa.Core.Log;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State;

/// <summary>
/// Records that every configured node has announced a level. Snapshots before 0.4.0 lack it, so it may limit
/// what is proposed, but no transition may depend on it.
/// </summary>
internal sealed record RaiseFeatureLevel(FeatureLevel Level) : LogCommand
{
    public override string Describe() => $"all nodes run AkkaHa {Level.Version()} or later";

    public ClusterState Apply(ClusterState state) =>
        Level > state.RecordedLevel ? state with { RecordedLevel = Level } : state;
}
