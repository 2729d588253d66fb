using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Libvirt.Domains;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Libvirt.Checks;

/// <summary>
/// Checks whether this host has what domains need. A finding keeps a guest off this node, so only what certainly fails
/// is reported. The drift test in <c>tests/twin</c> compares the findings with real starts.
/// </summary>
internal sealed class HostCheck(
    LibvirtSettings settings, DomainClient client, LibvirtFiles files, IToolRunner tools,
    Func<VmDefinition, bool> isActive, TimeProvider time)
{
    private readonly PathCheck _paths = new(files.Local, time);
    private readonly DryRun _dryRun = new(client, files, tools, time);

    public async Task<IReadOnlyDictionary<ResourceId, string>> RunAsync(
        IEnumerable<VmDefinition> guests, CancellationToken cancellationToken)
    {
        var host = new HostAnswers(client, files);
        var claims = new HostClaims(host);
        List<(ResourceId Guest, string Problem)> found = [];
        foreach (var guest in guests)
        {
            cancellationToken.ThrowIfCancellationRequested();
            try
            {
                var problems = await ProblemsAsync(guest, host, claims).ConfigureAwait(false);
                found.AddRange(problems.Select(problem => (guest.Id, problem)));
            }
            catch (IOException e)
            {
                found.Add((guest.Id, e.Message));
            }
        }

        found.AddRange(await claims.ConflictsAsync().ConfigureAwait(false));
        return found.Distinct().GroupBy(each => each.Guest, each => each.Problem)
            .ToDictionary(guest => guest.Key, problems => string.Join("; ", problems));
    }

    /// <summary>The running guests that cannot migrate to this host, although it may be able to start them.</summary>
    public async Task<IReadOnlyDictionary<ResourceId, string>> LiveMovesAsync(IEnumerable<VmDefinition> guests)
    {
        var machine = new MachineCheck(new HostAnswers(client, files));
        var found = new Dictionary<ResourceId, string>();
        foreach (var guest in guests.Where(guest => guest.Driver is { IsFollowed: true, Name: DomainBundle.Driver }))
        {
            try
            {
                if (await machine.LiveMoveAsync(DomainBundle.Decode(guest.Driver!)).ConfigureAwait(false) is { } why)
                    found[guest.Id] = why;
            }
            catch (IOException e)
            {
                found[guest.Id] = e.Message;
            }
        }

        return found;
    }

    private async Task<List<string>> ProblemsAsync(VmDefinition guest, HostAnswers host, HostClaims claims)
    {
        var isGenerated = guest.Driver is not { IsFollowed: true };
        if (isGenerated && DomainXml.Refusal(guest) is { } refusal)
            return [refusal.TrimEnd('.')];
        var bundle = isGenerated
            ? new DomainBundle(DomainXml.Of(guest, default, settings), [], [], [], [], HadAutostart: false)
            : DomainBundle.Decode(guest.Driver!);
        var domain = bundle.Effective();
        var firmware = new FirmwareState(files, domain);
        var sameNamed = (await host.DomainsAsync().ConfigureAwait(false))
            .Where(other => other.Value == domain.DomainName() && other.Key != guest.Uuid);
        var (images, missingVolumes) = await DomainImages.OfAsync(domain, host).ConfigureAwait(false);
        var replicated = firmware.Paths.Where(file => bundle.State.ContainsKey(file.Key)).Select(file => file.Value);
        List<NeededPath> paths =
        [
            .. images,
            .. DomainPaths.Installed(domain),
            .. DomainPaths.Variables(domain, replicated),
            .. host.HasHook ? [] : DomainPaths.Volatile(domain, host.DriverSetting("dynamic_ownership") != "0"),
        ];
        List<string> problems =
        [
            .. sameNamed.Select(other => $"another domain is named {other.Value} (virsh domrename)"),
            .. await new MachineCheck(host).ProblemsAsync(domain, isActive(guest)).ConfigureAwait(false),
            .. missingVolumes,
            .. await _paths.MissingAsync(paths).ConfigureAwait(false),
            .. await new NicCheck(host).ProblemsAsync(domain).ConfigureAwait(false),
            .. await new SecretCheck(host, files).ProblemsAsync(domain).ConfigureAwait(false),
            .. HostDevices.Missing(domain, bundle.PciModels),
            .. firmware.Mismatches(bundle),
        ];
        claims.Add(guest, domain, isActive(guest));

        // libvirt stops at its first error, and would only repeat one of these without its remedy.
        if (problems.Count > 0)
            return problems;
        var dryRun = await _dryRun.OfAsync(domain, host).ConfigureAwait(false);
        return [.. dryRun.Problems, .. await _paths.MissingAsync(dryRun.Paths).ConfigureAwait(false)];
    }
}
