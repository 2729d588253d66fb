using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Node;

namespace AkkaHa.Core.Tests.Node;

public sealed class TakeOverTests
{
    private static readonly HandOverOutcome _held = new(null, WasAutomatic: true);
    private readonly TakeOver _begun = new(new NodeName("pve1"));

    [Fact]
    public void A_guest_is_committed_after_its_hypervisor_releases_it_and_is_then_forgotten_there()
    {
        var held = _begun.Held(_held);
        Assert.Equal([new TakeOverEffect.Add()], held.Effects);
        Assert.Equal(AskAndEnd(HandOverStep.Take), held.Next.Added().Effects);
    }

    [Fact]
    public void A_guest_that_is_refused_is_given_back_unless_it_may_be_committed_after_all()
    {
        var held = _begun.Held(_held).Next;
        Assert.Equal(AskAndEnd(HandOverStep.GiveBack), held.Refused(mayBeCommitted: false).Effects);
        Assert.Equal([new TakeOverEffect.End()], held.Refused(mayBeCommitted: true).Effects);
        Assert.Equal([new TakeOverEffect.End()], _begun.Held(new HandOverOutcome(null)).Next.Refused(mayBeCommitted: false).Effects);
    }

    [Fact]
    public void A_replicated_guest_is_given_back_unless_the_request_accepts_the_data_loss()
    {
        var plain = Decisions.Placement.Cluster.Definition(1);
        var replicated = plain with { Driver = new(DriverDefinition.Proxmox) { Content = "replicated" } };
        var held = _held with { Guest = replicated };

        var refused = _begun.Held(held, plain).Effects;

        Assert.IsType<TakeOverEffect.Refuse>(refused[0]);
        Assert.Equal(AskAndEnd(HandOverStep.GiveBack), refused.Skip(1));
        Assert.Equal([new TakeOverEffect.Add()], _begun.Held(held, replicated).Effects);
        Assert.Equal([new TakeOverEffect.Add()], _begun.Held(_held with { Guest = plain }, replicated).Effects);
    }

    [Fact]
    public void A_hypervisor_that_releases_too_late_gets_the_guest_back()
    {
        var late = _begun.Late();
        Assert.Equal([new TakeOverEffect.Refuse("pve1 did not answer in time. Nothing was changed"), new TakeOverEffect.Wait()], late.Effects);
        Assert.Equal(AskAndEnd(HandOverStep.GiveBack), late.Next.Held(_held).Effects);
        Assert.Equal([new TakeOverEffect.End()], late.Next.Late().Effects);
    }

    [Fact]
    public void A_guest_whose_hypervisor_keeps_it_is_not_added() =>
        Assert.Equal([new TakeOverEffect.Refuse("the hypervisor on pve1 did not release it: it is locked"), new TakeOverEffect.End()], _begun.Held(new HandOverOutcome("it is locked")).Effects);

    private static ImmutableList<TakeOverEffect> AskAndEnd(HandOverStep step) => [new TakeOverEffect.Ask(step), new TakeOverEffect.End()];
}
