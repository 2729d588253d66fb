using AkkaHa.Protocol.Operator;
using AkkaHa.Protocol.Wire.Guests;

namespace AkkaHa.Protocol.Wire.Operator;

internal static class BlockerMapping
{
    public static BlockerStatusPb ToWire(BlockerStatus blocker) => new()
    {
        Kind = blocker.Kind,
        Host = blocker.Host?.Value ?? "",
        Probe = blocker.Probe,
        DeadlineTicks = blocker.Deadline?.UtcTicks ?? 0,
        Text = blocker.Text,
        Remedy = blocker.Remedy,
    };

    public static BlockerStatus FromWire(BlockerStatusPb wire) => new(
        wire.Kind,
        ModelMapping.NodeOrNull(wire.Host),
        wire.Probe,
        wire.DeadlineTicks == 0 ? null : new DateTimeOffset(wire.DeadlineTicks, TimeSpan.Zero),
        wire.Text,
        wire.Remedy);
}
