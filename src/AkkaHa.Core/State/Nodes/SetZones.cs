using AkkaHa.Core.Log;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State.Nodes;

/// <summary>Copies the configured zones into the log, since its transitions for rules and drills need them.</summary>
internal sealed record SetZones(ZoneMap Zones) : LogCommand
{
    /// <inheritdoc />
    public override string Describe() => $"the zones are set to {Zones}";
}
