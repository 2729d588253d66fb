using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;
using AkkaHa.Protocol.Wire.Guests;

namespace AkkaHa.Protocol.Wire.Operator;

internal static class OptionsMapping
{
    public static IReadOnlyList<Codec> Codecs { get; } =
    [
        Codec.Of<OptionsQuery, OptionsQueryPb>("op.options?", _ => new(), OptionsQueryPb.Parser, _ => new()),
        Codec.Of<OptionsReply, OptionsReplyPb>(
            "op.options",
            m => new() { Options = Write(m.Options), Skipped = { m.Skipped.Select(WriteGuest) } },
            OptionsReplyPb.Parser,
            w => new(Read(w.Options), [.. w.Skipped.Select(ReadGuest)])),
    ];

    public static OptionsPb? Write(ClusterOptions m) => m == ClusterOptions.Default
        ? null
        : WriteChange(new(m.AdmissionControl, m.AutoProtect, m.AutoProtectAfter, m.ReservesZone ? true : null));

    public static ClusterOptions Read(OptionsPb? w) => w is null
        ? ClusterOptions.Default
        : new(w.AdmissionControl, w.AutoProtect, TimeSpan.FromTicks(w.AutoProtectTicks))
        {
            ReservesZone = w.ReservesZone,
        };

    public static OptionsPb WriteChange(SetOptions m)
    {
        var wire = new OptionsPb();
        if (m.AdmissionControl is { } controls)
            wire.AdmissionControl = controls;
        if (m.ReservesZone is { } reserves)
            wire.ReservesZone = reserves;
        if (m.AutoProtect is { } protects)
            wire.AutoProtect = protects;
        if (m.AutoProtectAfter is { } after)
            wire.AutoProtectTicks = after.Ticks;
        return wire;
    }

    public static SetOptions ReadChange(OptionsPb w) => new(
        w.HasAdmissionControl ? w.AdmissionControl : null,
        w.HasAutoProtect ? w.AutoProtect : null,
        TimeMapping.Duration(w.HasAutoProtectTicks, w.AutoProtectTicks),
        w.HasReservesZone ? w.ReservesZone : null);

    private static SkippedGuestPb WriteGuest(SkippedGuest m) =>
        new() { Name = m.Name, Node = m.Node.Value, Kind = (int)m.Kind, Reason = m.Reason };

    private static SkippedGuest ReadGuest(SkippedGuestPb w) =>
        new(w.Name, ModelMapping.Node(w.Node), ModelMapping.Enum<SkipKind>(w.Kind), w.Reason);
}
