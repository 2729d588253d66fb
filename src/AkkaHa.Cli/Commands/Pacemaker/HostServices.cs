using System.Xml.Linq;
using AkkaHa.Devices.Inventory.Pacemaker;

namespace AkkaHa.Cli.Commands.Pacemaker;

/// <summary>
/// The clones with which Pacemaker provides libvirt, a shared file system or a network test on every host. A guest that
/// is tied only to those can be taken over, because AkkaHa checks each host for what the guest needs.
/// </summary>
internal sealed class HostServices
{
    private static readonly string[] _daemons = ["libvirtd", "virtqemud", "virtlogd", "virtlockd"];

    // A cluster file system comes with its locking.
    private static readonly string[] _agents =
        ["Filesystem", "controld", "o2cb", "lvmlockd", "clvm", "LVM-activate", "ping"];

    private readonly Cib _cib;

    public HostServices(Cib cib)
    {
        _cib = cib;
        var constraints = CibConstraint.AllOf(cib);
        var bases = (
            from tie in constraints
            where tie is { IsMandatory: true, Kind: ConstraintKind.Order or ConstraintKind.Colocation }
            from pair in tie.Members.Zip(tie.Members.Skip(1))
            from dependent in pair.Second
            from needed in pair.First
            select (dependent, needed)).ToLookup(pair => pair.dependent, pair => pair.needed);
        All = [.. cib.Resources.Where(resource => IsKnown(resource) && RunsEverywhere(resource, constraints))];
        // A file system on DRBD is no more than DRBD.
        while (All.FindAll(resource => !bases[resource].All(All.Contains)) is [_, ..] unfounded)
            All.RemoveAll(unfounded.Contains);
    }

    public List<CibResource> All { get; }

    /// <summary>The clones whose stop would kill or strand the guests on that host.</summary>
    public List<string> Vital => [.. All.Where(each => !each.IsProbe).Select(each => each.TopId).Distinct()];

    /// <summary>The change of the CIB after which Pacemaker has AkkaHa drain a host before it stops those.</summary>
    /// <remarks>If the drain fails, they keep running: by default, Pacemaker would fence the host.</remarks>
    public XElement Drain()
    {
        const string Id = CibResource.Drain;
        var clone = XElement.Parse($"""
            <clone id="{Id}-clone">
              <meta_attributes id="{Id}-meta"><nvpair id="{Id}-interleave" name="interleave" value="true"/>
              </meta_attributes>
              <primitive id="{Id}" class="ocf" provider="akkaha" type="drain"><operations>
                <op id="{Id}-start" name="start" interval="0" timeout="60s"/>
                <op id="{Id}-monitor" name="monitor" interval="10s" timeout="60s" on-fail="ignore"/>
                <op id="{Id}-stop" name="stop" interval="0" timeout="3660s" on-fail="block"/>
              </operations></primitive>
            </clone>
            """);
        var orders = Vital.Select(service => new XElement(
            "rsc_order", new XAttribute("id", $"{Id}-after-{service}"),
            new XAttribute("first", service), new XAttribute("then", $"{Id}-clone")));
        return new("configuration", new XElement("resources", clone), new XElement("constraints", orders));
    }

    private static bool IsKnown(CibResource resource) =>
        _agents.Contains(resource.Type) || _daemons.Contains(resource.Type.Split('.')[0]);

    private bool RunsEverywhere(CibResource resource, List<CibConstraint> constraints) =>
        resource is { IsCloned: true, IsPromotable: false, IsDisabled: false }
        && !(resource.Meta.Score("clone-max") < _cib.Nodes.Count)
        && _cib.Nodes.All(node => _cib.ScoreOf(resource, node, constraints) >= 0);
}
