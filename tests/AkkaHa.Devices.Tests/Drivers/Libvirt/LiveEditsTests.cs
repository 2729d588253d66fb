using System.Xml.Linq;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Libvirt.Domains;

namespace AkkaHa.Devices.Tests.Drivers.Libvirt;

public sealed class LiveEditsTests
{
    private const string Started = """
        <domain><memory>65536</memory><currentMemory>32768</currentMemory><vcpu current='1'>4</vcpu>
        <cpu mode='host-model'><numa><cell id='0' memory='65536'/></numa></cpu><devices>
        <disk><source file='/b'/><target dev='vdb'/></disk>
        <interface type='network'><mac address='a'/><source network='lan'/></interface>
        <interface type='bridge'><mac address='b'/><source bridge='br0'/></interface>
        <memballoon model='virtio'/></devices></domain>
        """;

    public static TheoryData<string, string> Changes => new()
    {
        { "current='1'", "current='3'" },
        { "32768", "49152" },
        { "<memballoon", "<memory model='dimm'><target><size>4096</size></target></memory><memballoon" },
        { "network='lan'", "network='dmz'" },
        { "network='lan'", "network='lan' portgroup='vlan7'" },
        { "bridge='br0'/>", "bridge='br0'/><link state='down'/>" },
        { "bridge='br0'/>", "bridge='br0'/><vlan><tag id='7'/></vlan>" },
        { "<interface type='bridge'><mac address='b'/><source bridge='br0'/></interface>", "" },
        { "<disk><source file='/b'/><target dev='vdb'/></disk>", "" },
    };

    [Theory]
    [MemberData(nameof(Changes))]
    public void A_live_change_comes_back_after_each_failure(string from, string to)
    {
        var changed = Started.Replace(from, to, StringComparison.Ordinal);

        var first = Read(Started, live: changed, Read(Started, Started));
        var second = Read(Started, live: first.Effective().Text(), first);

        AssertSame(changed, first);
        AssertSame(changed, second);
    }

    [Theory]
    [MemberData(nameof(Changes))]
    public void An_edit_for_the_next_start_is_not_undone(string from, string to)
    {
        var edited = Started.Replace(from, to, StringComparison.Ordinal);
        var (before, after) = to == "" ? (edited, Started) : (Started, edited);

        var first = Read(after, live: before, Read(before, before));

        AssertSame(after, first);
        AssertSame(after, Read(after, live: before, first));
    }

    [Theory]
    [MemberData(nameof(Changes))]
    public void An_edit_of_a_saved_guest_is_not_undone_by_its_restore(string from, string to)
    {
        var edited = Started.Replace(from, to, StringComparison.Ordinal);
        var (before, after) = to == "" ? (edited, Started) : (Started, edited);

        var saved = new DomainBundle(after, [], [], [], [], false)
            .WithEdits(LiveEdits.WhileDown(XElement.Parse(after), Read(before, before)));

        AssertSame(after, Read(after, live: before, saved));
    }

    [Fact]
    public void A_live_change_wins_over_an_edit_of_the_same_part()
    {
        var pending = Read(WithCpus(2), live: Started, Read(Started, Started));

        AssertSame(WithCpus(3), Read(WithCpus(2), live: WithCpus(3), pending));
    }

    [Fact]
    public void A_guest_that_is_added_keeps_its_running_size() => AssertSame(WithCpus(3), Read(Started, WithCpus(3)));

    [Fact]
    public void An_edit_while_it_is_down_replaces_the_live_change()
    {
        var resized = Read(Started, live: WithCpus(3));

        Assert.Single(LiveEdits.WhileDown(XElement.Parse(Started), resized));
        Assert.Empty(LiveEdits.WhileDown(XElement.Parse(WithCpus(2)), resized));
    }

    [Fact]
    public void What_libvirt_adds_at_a_start_is_no_change()
    {
        var live = Started.Replace(
            "network='lan'/>", "network='lan' portid='1' bridge='virbr0'/><target dev='vnet3'/><link state='up'/>",
            StringComparison.Ordinal);

        Assert.Null(Read(Started.Replace("65536", "65000", StringComparison.Ordinal), live).LiveEdits);
    }

    private static string WithCpus(int count) =>
        Started.Replace("current='1'", $"current='{count}'", StringComparison.Ordinal);

    private static DomainBundle Read(string persistent, string live, DomainBundle? before = null)
    {
        var (defined, running) = (XElement.Parse(persistent), XElement.Parse(live));
        var bundle = new DomainBundle(persistent, LiveChanges.Between(defined, running), [], [], [], false)
            .WithEdits(LiveEdits.Between(defined, running, before));
        return DomainBundle.Decode(new DriverDefinition("libvirt") { Version = 1, Content = bundle.Encode() });
    }

    // Only the order of elements of one name matters to libvirt.
    private static void AssertSame(string expected, DomainBundle bundle)
    {
        static XElement Sorted(XElement element) => new(
            element.Name, element.Attributes(), element.HasElements || element.IsEmpty ? null : element.Value,
            element.Elements().OrderBy(child => child.Name.LocalName, StringComparer.Ordinal).Select(Sorted));

        Assert.Equal($"{Sorted(XElement.Parse(expected))}", $"{Sorted(bundle.Effective())}");
    }
}
