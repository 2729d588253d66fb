using System.Xml.Linq;
using AkkaHa.Devices.Drivers.Libvirt.Domains;

namespace AkkaHa.Devices.Drivers.Libvirt.Checks;

/// <summary>Checks that this host has the secrets that a domain names.</summary>
internal sealed class SecretCheck(HostAnswers host, LibvirtFiles files)
{
    public async Task<List<string>> ProblemsAsync(XElement domain)
    {
        var parts = domain.Elements("os").Concat(domain.Devices()).ToList();
        var secrets = parts.Descendants("secret").Select(secret => secret.Get("uuid") ?? secret.Get("usage"))
            .Concat(parts.Descendants("encryption").Select(encryption => encryption.Get("secret")));
        List<string> problems = [];
        foreach (var secret in secrets.OfType<string>())
        {
            var (row, noSecrets) = await host.RowAsync(["secret-list"], secret).ConfigureAwait(false);
            if (row is null)
                problems.Add(noSecrets ?? $"<secret> {secret} is not defined (virsh secret-define, secret-set-value)");
            else if (LacksValue(row.Split(' ')[0]))
                problems.Add($"<secret> {secret} has no value (virsh secret-set-value)");
        }

        return problems;
    }

    // libvirt keeps a secret's value in a second file next to its definition. The value is never read here.
    private bool LacksValue(string uuid) =>
        File.Exists(files.Local($"{files.Secrets}/{uuid}.xml"))
        && Directory.GetFiles(files.Local(files.Secrets), $"{uuid}.*").Length == 1;
}
