using System.Xml.Linq;

namespace AkkaHa.Devices.Drivers.Libvirt.Domains;

/// <summary>Finds the host's bridges and interfaces that a domain's NICs use.</summary>
internal static class DomainInterfaces
{
    public static async Task<IReadOnlyList<string>> OfAsync(XElement domain, DomainClient client)
    {
        List<string?> links = [];
        foreach (var nic in domain.Devices("interface").Where(nic => nic.Get("link", "state") != "down"))
        {
            links.Add(nic.Get("source", "network") is { } network
                ? await OfNetworkAsync(network, client).ConfigureAwait(false)
                : nic.Get("source", "bridge") ?? nic.Get("source", "dev"));
        }

        return [.. links.OfType<string>()];
    }

    private static async Task<string?> OfNetworkAsync(string name, DomainClient client)
    {
        var answer = await client.TryAsync(["net-dumpxml", "--network", name], "").ConfigureAwait(false);
        // The host check reports a network that is missing.
        if (answer.Problem is not null)
            return null;
        var network = DomainElements.Parse(answer.Output);
        return network.Get("forward", "dev") ?? network.Get("bridge", "name");
    }
}
