using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Protocol.Fencing;

namespace AkkaHa.Protocol.Wire;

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
        Codec.Of<FenceRelayed, FenceRelayedPb>(
            "fence.relayed",
            m =>
            {
                var wire = new FenceRelayedPb { Number = m.Number, Permit = m.Permit };
                wire.Words.AddRange(m.Words.Select(
                    word => new DeviceWordPb { Off = word.IsOff, On = word.IsOn, Detail = word.Detail }));
                return wire;
            },
            FenceRelayedPb.Parser,
            w => new FenceRelayed(w.Number, w.Permit, [.. w.Words.Select(word => new DeviceWord(word.Off, word.On, word.Detail))])),
    ];
}
