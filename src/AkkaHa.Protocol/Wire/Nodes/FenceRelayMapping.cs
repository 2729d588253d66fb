using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Protocol.Fencing;
using AkkaHa.Protocol.Wire.Guests;

namespace AkkaHa.Protocol.Wire.Nodes;

internal static class FenceRelayMapping
{
    public static IReadOnlyList<Codec> Codecs { get; } =
    [
        Codec.Of<FenceRelay, FenceRelayPb>(
            "fence.relay",
            m =>
            {
                var wire = new FenceRelayPb { Number = m.Number, Node = m.Node.Value, Reading = m.IsReading, Permit = m.Permit };
                wire.Devices.AddRange(m.Devices);
                return wire;
            },
            FenceRelayPb.Parser,
            w => new FenceRelay(w.Number, ModelMapping.Node(w.Node), [.. w.Devices], w.Reading, w.Permit)),
        Codec.Of<FenceRelayReply, FenceRelayedPb>(
            "fence.relayed",
            m =>
            {
                var wire = new FenceRelayedPb { Number = m.Number, Permit = m.Permit };
                wire.Words.AddRange(m.Readings.Select(
                    reading => new DeviceWordPb { Off = reading.IsOff, On = reading.IsOn, Detail = reading.Detail }));
                return wire;
            },
            FenceRelayedPb.Parser,
            w => new FenceRelayReply(w.Number, w.Permit, [.. w.Words.Select(reading => new FenceReading(reading.Off, reading.On, reading.Detail))])),
    ];
}
