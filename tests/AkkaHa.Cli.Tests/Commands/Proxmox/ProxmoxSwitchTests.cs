using AkkaHa.Cli.Import;
using AkkaHa.Core.Model;

namespace AkkaHa.Cli.Tests.Commands.Proxmox;

public sealed class ProxmoxSwitchTests : IDisposable
{
    private static readonly NodeName[] _nodes = [new("pve1"), new("pve2"), new("pve3")];

    private readonly string _directory = Directory.CreateTempSubdirectory("akkaha-ha").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Theory]
    [InlineData("affinity negative\n\tstrict 1", "pve1=0 pve3=0 restricted failback")]
    [InlineData("affinity negative", "pve1=0 pve3=0 failback")]
    [InlineData("affinity positive\n\tstrict 1", "pve2=0 restricted failback")]
    public void A_node_rule_keeps_its_meaning(string keys, string expected)
    {
        Write("rules.cfg", $"node-affinity: rule\n\tresources vm:100\n\tnodes pve2\n\t{keys}\n");

        Assert.Equal(expected, ProxmoxHa.Read(_directory, _nodes).Of(ResourceId.Vm(100)).Group!.Describe());
    }

    [Fact]
    public void A_rule_that_avoids_every_known_node_is_refused()
    {
        Write("rules.cfg", "node-affinity: rule\n\tresources vm:100\n\tnodes pve2\n\taffinity negative\n");

        Assert.Throws<FormatException>(() => ProxmoxHa.Read(_directory, []).Of(ResourceId.Vm(100)));
    }

    [Theory]
    [InlineData("resources.cfg", "vm: 100\n\tpinned 1", "setting 'pinned 1'")]
    [InlineData("resources.cfg", "vm: 100\n\tstate paused", "setting 'state paused'")]
    [InlineData("resources.cfg", "ipaddr: 10.0.0.1", "type 'ipaddr'")]
    [InlineData("groups.cfg", "group: web\n\tnodes pve1\n\tinvert", "setting 'invert 1'")]
    [InlineData("rules.cfg", "resource-affinity: apart\n\tstrict 0", "setting 'strict 0'")]
    [InlineData("rules.cfg", "node-affinity: near\n\taffinity weak", "setting 'affinity weak'")]
    [InlineData("rules.cfg", "start-order: first", "type 'start-order'")]
    public void Unrecognized_input_is_refused(string file, string text, string named)
    {
        Write(file, text);

        var refusal = Assert.Throws<FormatException>(() => ProxmoxHa.Read(_directory, _nodes));

        Assert.Contains($"ha/{file}", refusal.Message, StringComparison.Ordinal);
        Assert.Contains(named, refusal.Message, StringComparison.Ordinal);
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
        Write("groups.cfg", "group: ranked\n\tnodes pve1:2,pve2\ngroup: pair\n\tnodes pve1,pve2\n"
            + "group: single\n\tnodes pve1\n");
        var ha = ProxmoxHa.Read(_directory, _nodes);
        var guests = groupOfEach.Split(' ').Select((group, at) =>
            new ResourceDefinition(ResourceId.Vm(100 + at), Guid.Empty, "", 1, 1, [])
            {
                Group = group == "-" ? null : new GroupName(group),
            }).ToList();
        AffinityRule[] rules = [new(new("rule"), kind, Strict: true, [.. guests.Select(guest => guest.Id)])];

        var export = new ProxmoxHaExport(ha, hasRules: true, guests);

        Assert.Equal(
            reason is null, export.Commands(ha.Groups, rules).Any(words => words.Contains("resource-affinity")));
        Assert.Equal(reason is null, !export.Losses(ha.Groups, rules).Any());
        Assert.All(export.Losses(ha.Groups, rules), loss => Assert.Contains(reason!, loss, StringComparison.Ordinal));
    }

    private void Write(string file, string text) => File.WriteAllText(Path.Combine(_directory, file), text);
}
