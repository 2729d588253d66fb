using System.Collections.Immutable;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Moves;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Crm;

public sealed class PinnedHardwareTests
{
    [Theory]
    [InlineData(null, "pc-i440fx-8.1 pc-i440fx-7.2", "pc-i440fx-7.2")]
    [InlineData(null, "pc-q35-rhel9.4.0 pc-q35-rhel9.4.0", "pc-q35-rhel9.4.0")]
    [InlineData(null, "pc-q35-rhel9.4.0 pc-q35-7.2", null)]
    [InlineData(null, "pc-i440fx-8.1 ?", null)]
    [InlineData("q35", "pc-i440fx-10.0 pc-i440fx-9.2", "pc-q35-9.2")]
    [InlineData("pc", "?", "pc")]
    [InlineData("pc-i440fx-5.1", "pc-i440fx-7.2", "pc-i440fx-5.1")]
    public void A_machine_type_without_a_version_gets_the_newest_that_every_node_has(string? wanted, string nodes, string? pinned) =>
        Assert.Equal(pinned, MachineType.Pinned(wanted, Of(nodes)));

    [Theory]
    [InlineData("x86-64-v3 x86-64-v2", "x86-64-v2")]
    [InlineData("EPYC EPYC", "EPYC")]
    [InlineData("x86-64-v3,+aes,+pclmulqdq x86-64-v2,+aes,+pclmulqdq", "x86-64-v2,+aes,+pclmulqdq")]
    [InlineData("x86-64-v2,+aes,+pclmulqdq x86-64-v3", "x86-64-v2")]
    [InlineData("EPYC x86-64-v3", null)]
    [InlineData("x86-64-v3 ?", null)]
    public void A_guest_gets_a_CPU_model_that_every_node_supports(string nodes, string? model) =>
        Assert.Equal(model, CpuModel.Common(Of(nodes)));

    [Theory]
    [InlineData("pni aes pclmulqdq", "x86-64-v1,+aes,+pclmulqdq")]
    [InlineData("pni cx16 lahf_lm", "x86-64-v1")]
    [InlineData("pni ssse3 sse4_1 sse4_2 popcnt cx16 lahf_lm avx", "x86-64-v2")]
    [InlineData("pni ssse3 sse4_1 sse4_2 popcnt cx16 lahf_lm avx avx2 bmi1 bmi2 f16c fma abm movbe xsave", "x86-64-v3")]
    public void The_CPU_level_follows_from_its_flags(string flags, string level) =>
        Assert.Equal(level, CpuModel.LevelOf(flags.Split(' ').ToHashSet()));

    [Theory]
    [InlineData("x86-64-v1", "qemu64")]
    [InlineData("x86-64-v2,+aes", "qemu64,+pni,+ssse3,+sse4.1,+sse4.2,+popcnt,+cx16,+lahf_lm,+aes")]
    [InlineData("EPYC,-pcid", "EPYC,-pcid")]
    public void A_CPU_level_is_passed_to_QEMU_as_flags(string model, string argument) => Assert.Equal(argument, CpuModel.ForQemu(model));

    [Fact]
    public void A_guest_that_is_added_again_after_an_upgrade_keeps_its_hardware()
    {
        var cluster = new Cluster(2);
        var add = new AddResource(Cluster.Definition(1), RequestedState.Disabled);
        var first = (AddResource)Submissions.Pinned(cluster.State, add, Seen(cluster, "pc-i440fx-7.2", "x86-64-v2"));
        Assert.Equal(("pc-i440fx-7.2", "x86-64-v2"), (first.Definition.Hardware.Machine, first.Definition.Hardware.Cpu));

        cluster.Give(first);
        var again = Submissions.Pinned(cluster.State, add, Seen(cluster, "pc-i440fx-8.2", "x86-64-v3"));
        Assert.Equal(first, again);
        Assert.Null(Submissions.Refusal(cluster.State, again, cluster.Seen(), cluster.Manager));
    }

    [Fact]
    public void A_guest_with_a_temporary_overlay_is_relocated_instead_of_migrated()
    {
        var cluster = new Cluster(2) { MigratesLive = true };
        foreach (var node in cluster.State.Nodes.Values)
            cluster.Change(state => state.With(node with { MigratesLive = true }));
        var temporary = Cluster.Definition(1) with { Disks = [new DiskDefinition("nfs", "/1") { Options = "snapshot=on" }] };
        cluster.Add(1, temporary, on: 1).Add(2, on: 1).Run();

        Assert.Equal(
            [MoveKind.Relocate, MoveKind.Migrate],
            new[] { 1, 2 }.Select(vm => MoveRefusals.KindOf(cluster.State, new MoveResource(Cluster.Vm(vm), Cluster.Node(2), MoveKind.Migrate, "an operator asked"))));
    }

    [Theory]
    [InlineData(false, AgentChannel.None, AgentChannel.SpareSlot)]
    [InlineData(true, AgentChannel.FirstSlot, AgentChannel.FirstSlot)]
    public void Changing_the_health_check_moves_no_device(bool hadAgent, AgentChannel running, AgentChannel next)
    {
        static ResourceDefinition Guest(bool hasAgent) =>
            Cluster.Definition(1) with { Health = hasAgent ? new HealthCheck(HealthKind.GuestAgent, "") : null };
        var cluster = new Cluster(2);
        cluster.Add(1, Guest(hadAgent), on: 1).Run();

        foreach (var hasAgent in new[] { !hadAgent, !hadAgent, hadAgent })
        {
            var set = new SetResource(Guest(hasAgent));
            cluster.Give(Assert.Single(Submissions.Decide(cluster.State, set, cluster.Seen(), cluster.Manager).Commands));

            var guest = cluster.State.Resources[Cluster.Vm(1)];
            Assert.Equal((running, next), (AgentChannels.Of(guest.Running), AgentChannels.Of(guest.Definition)));
        }
    }

    private static Observations Seen(Cluster cluster, string machine, string cpu)
    {
        var seen = cluster.Seen();
        var arbiter = seen.Reports.Keys.Last();
        return seen with
        {
            Reports = seen.Reports.ToImmutableSortedDictionary(
                r => r.Key,
                r => r.Key == arbiter ? r.Value with { Machine = NodeReport.NoGuests, Cpu = NodeReport.NoGuests } : r.Value with { Machine = machine, Cpu = cpu }),
        };
    }

    private static string?[] Of(string nodes) => [.. nodes.Split(' ').Select(n => n == "?" ? null : n)];
}
