using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Protocol.Wire.Guests;

internal static class FollowedMapping
{
    public static FollowedHaPb? Write(FollowedHa? m) => m is null ? null : new()
    {
        Groups = { m.Groups.Select(name => name.Value) },
        Rules = { m.Rules.Select(name => name.Value) },
        Retired = { m.Retired.Select(Write) },
        FreezesGuests = m.FreezesGuests,
    };

    public static FollowedHa? Read(FollowedHaPb? w) => w is null ? null : new()
    {
        Groups = [.. w.Groups.Select(name => new GroupName(name))],
        Rules = [.. w.Rules.Select(name => new RuleName(name))],
        Retired = [.. w.Retired.Select(Read)],
        FreezesGuests = w.FreezesGuests,
    };

    private static RetiredGuestPb Write(RetiredGuest m) => new()
    {
        Definition = m.Definition.ToWire(),
        AtTicks = m.At.UtcTicks,
        Dependents = { m.Dependents.Select(id => id.ToString()) },
        Rules = { m.Rules.Select(rule => rule.ToWire()) },
    };

    private static RetiredGuest Read(RetiredGuestPb w) => new(
        w.Definition.FromWire(), new(w.AtTicks, TimeSpan.Zero), [.. w.Dependents.Select(ResourceId.Parse)],
        [.. w.Rules.Select(rule => rule.FromWire())]);
}
