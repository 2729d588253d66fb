using AkkaHa.Core.Decisions.Following;
using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Following;

public sealed class HaExportTests : FollowedCluster
{
    public HaExportTests()
    {
        List(100);
        List(101);
        Follow();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_follower_undoes_no_command_that_was_written_through(bool usesRules)
    {
        Config = Config with { UsesRules = usesRules };
        if (!usesRules)
            Config = Config with { Guests = Config.Guests.SetItems(Config.Guests.Values.Select(WithoutFailback)) };
        var group = Cluster.Group("1st.choice", (1, 10), (2, 20));

        Write(new AddResource(Guests[Cluster.Vm(102)].Describe(), RequestedState.Stopped) { Node = Cluster.Node(1) });
        Write(new PutGroup(group));
        Write(new SetResource(Cluster[102].Definition with { Group = group.Name, MaxRelocate = 5 }));
        Assert.Equal("ha-1st_choice", Config.Guests[Cluster.Vm(102)].Group?.Value);
        Write(new PutGroup(group with { Failback = true, Restricted = true }));
        Write(new SetResource(Cluster[102].Definition with { Failback = false, IsExemptFromBalancing = true }));
        Write(new PutAffinity(Cluster.Rule("apart", AffinityKind.Apart, true, 100, 101)));
        Write(new PutAffinity(Cluster.Rule("soft", AffinityKind.Apart, false, 100, 101)));
        Write(new PutAffinity(Cluster.Rule("ranked", AffinityKind.Apart, true, 100, 102)));
        Assert.Equal(usesRules ? ["apart"] : [], Config.Rules.Keys.Select(name => name.Value));
        var avoiding = Cluster.Group("avoiding", (3, 0)) with { Avoids = true };
        var changed = WhatIf.Apply(Cluster.State, new PutGroup(avoiding with { Name = group.Name }));
        Assert.NotNull(HaExport.Refusal(Config, Cluster.State, changed));
        Write(new PutGroup(avoiding));
        Write(new SetResource(Cluster[102].Definition with { Group = avoiding.Name }));
        Write(new SetResource(Cluster[102].Definition with { Group = null }));
        Write(new RemoveGroup(group.Name));
        Write(new SetRequested(Cluster.Vm(100), RequestedState.Disabled));
        Assert.Equal(ListedState.Ignored, Config.Guests[Cluster.Vm(100)].State);
        Write(new SetShutdownPolicy(ShutdownPolicy.Freeze));
        Write(new RemoveResource(Cluster.Vm(101)) { Purge = true });

        Assert.Empty(Config.Rules);
        Assert.Equal([Cluster.Vm(100), Cluster.Vm(102)], Config.Guests.Keys);

        static KeyValuePair<ResourceId, ListedGuest> WithoutFailback(ListedGuest guest) =>
            new(guest.Id, guest with { Failback = null });
    }

    [Fact]
    public void A_setting_that_the_platform_lacks_does_not_concern_it()
    {
        var before = Cluster.State;

        Cluster.Give(new SetResource(Cluster[100].Definition with { Priority = 3 }));

        Assert.False(HaExport.MayConcern(before, Cluster.State));
    }

    [Fact]
    public void A_guest_cannot_be_told_to_stay_off_after_a_shutdown()
    {
        var before = Cluster.State;

        Cluster.Give(new SetResource(Cluster[100].Definition with { OnShutdown = GuestShutdownPolicy.Stop }));

        Assert.Contains("--on-shutdown", HaExport.Refusal(Config, before, Cluster.State), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("ranked -", AffinityKind.Apart, "several priorities (ranked)")]
    [InlineData("ranked -", AffinityKind.Together, "several priorities (ranked)")]
    [InlineData("pair single", AffinityKind.Together, "different groups")]
    [InlineData("single single", AffinityKind.Apart, "a node for each")]
    [InlineData("- - - -", AffinityKind.Apart, "a node for each")]
    [InlineData("pair pair -", AffinityKind.Apart, null)]
    [InlineData("pair pair -", AffinityKind.Together, null)]
    internal void A_rule_that_Proxmox_rejects_is_listed_and_left_out(
        string groupOfEach, AffinityKind kind, string? reason)
    {
        ResourceGroup[] groups =
        [
            Cluster.Group("ranked", (1, 0), (2, 1)), Cluster.Group("pair", (1, 0), (2, 0)),
            Cluster.Group("single", (1, 0)),
        ];
        var guests = groupOfEach.Split(' ').Select((group, at) => Cluster[100] with
        {
            Definition = Guests[Cluster.Vm(100 + at)].Describe() with { Group = group == "-" ? null : new(group) },
        }).ToList();
        AffinityRule[] rules = [new(new("rule"), kind, Strict: true, [.. guests.Select(guest => guest.Id)])];

        var (config, lost) = HaExport.OfIgnored(Config, guests, groups, rules);

        Assert.All(guests, guest => Assert.Equal(ListedState.Ignored, config.Guests[guest.Id].State));
        Assert.Equal((reason is null, reason is null), (!config.Rules.IsEmpty, lost.Count == 0));
        Assert.All(lost, loss => Assert.Contains(reason!, loss, StringComparison.Ordinal));
    }

    private void Write(LogCommand command)
    {
        var before = Cluster.State;
        Cluster.Give(command);
        Assert.True(HaExport.MayConcern(before, Cluster.State), $"{command}");
        Config = HaExport.Of(Config, before, Cluster.State);
        Assert.All(Plan().Batches, batch => Assert.IsType<NoteFollowed>(Assert.Single(batch)));
        Assert.Empty(Follow());
    }
}
