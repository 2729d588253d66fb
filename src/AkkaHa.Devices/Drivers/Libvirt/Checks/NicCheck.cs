using System.Xml.Linq;
using AkkaHa.Devices.Drivers.Libvirt.Domains;

namespace AkkaHa.Devices.Drivers.Libvirt.Checks;

/// <summary>Follows a domain's NICs and consoles to the host's networks, interfaces and filters.</summary>
internal sealed class NicCheck(HostAnswers host)
{
    public async Task<List<string>> ProblemsAsync(XElement domain)
    {
        List<string?> problems = [];
        foreach (var nic in domain.Devices("interface"))
        {
            problems.Add(nic.Get("type") switch
            {
                "bridge" => MissingLink("bridge", nic.Get("source", "bridge")),
                "direct" => MissingLink("interface", nic.Get("source", "dev")),
                "ethernet" when nic.Get("target", "managed") == "no" && !host.HasHook =>
                    MissingLink("tap device", nic.Get("target", "dev")),
                "network" when nic.Get("source", "network") is { } name =>
                    await NetworkAsync(name).ConfigureAwait(false),
                _ => null,
            });
            problems.Add(await FiltersAsync(nic, []).ConfigureAwait(false));
        }

        // libvirt takes only an address from this network, so it need not be active.
        foreach (var name in domain.Devices("graphics").Elements("listen").Attributes("network"))
        {
            if (await host.RowAsync(["net-list", "--all", "--name"], name.Value).ConfigureAwait(false) is (null, null))
                problems.Add($"<graphics> needs the network {name.Value} (virsh net-define)");
        }

        return [.. problems.OfType<string>()];
    }

    /// <summary>libvirt may ignore a portgroup that it does not have, and then leaves out the guest's VLAN.</summary>
    public async Task<List<string>> DoubtsAsync(XElement domain)
    {
        List<string> doubts = [];
        foreach (var nic in domain.Devices("interface").Where(nic => nic.Get("type") == "network"))
        {
            if ((nic.Get("source", "network"), nic.Get("source", "portgroup")) is ({ } name, { } group)
                && await host.NetworkAsync(name).ConfigureAwait(false) is { } network
                && !network.Elements("portgroup").Any(each => each.Get("name") == group))
                doubts.Add($"<interface> needs the portgroup {group} of the network {name} (virsh net-update)");
        }

        return doubts;
    }

    private static string? MissingLink(string kind, string? link, string of = "") =>
        link is null || HostDevices.HasInterface(link) ? null : $"<interface> needs the {kind} {link}{of} (create it)";

    // A network stays active when its bridge is gone.
    private async Task<string?> NetworkAsync(string name)
    {
        if (await host.NetworkAsync(name).ConfigureAwait(false) is not { } network)
        {
            return await host.RowAsync(["net-list", "--name"], name).ConfigureAwait(false) is (null, var failure)
                ? failure ?? $"<interface> needs the active network {name} (virsh net-define, net-start)"
                : null;
        }

        var of = $" of the network {name}";
        if (network.Get("bridge", "name") is { } bridge)
            return MissingLink("bridge", bridge, of);

        // A start takes any one of these.
        var pool = network.Elements("forward").Elements().Attributes("dev")
            .Select(link => MissingLink("interface", link.Value, of)).ToList();
        return pool.Contains(null) ? null : pool.FirstOrDefault();
    }

    private async Task<string?> FiltersAsync(XElement user, HashSet<string> seen)
    {
        var names = user.Elements("filterref").Attributes("filter").Select(each => each.Value);
        foreach (var name in names.Where(seen.Add))
        {
            if (await host.RowAsync(["nwfilter-list"], name).ConfigureAwait(false) is (null, var failure))
                return failure ?? $"<filterref> needs the filter {name} (virsh nwfilter-define)";
            if (await host.FilterAsync(name).ConfigureAwait(false) is { } filter
                && await FiltersAsync(filter, seen).ConfigureAwait(false) is { } problem)
                return problem;
        }

        return null;
    }
}
