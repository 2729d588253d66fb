using System.Collections.Concurrent;
using System.Xml.Linq;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Libvirt.Domains;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Host.Standby;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Libvirt.Checks;

/// <summary>
/// Checks whether this host has what domains need. What certainly fails keeps a guest off this node, and a doubt makes
/// it the last resort. The drift test in <c>tests/twin</c> compares the findings with real starts.
/// </summary>
internal sealed class HostCheck(
    LibvirtSettings settings, DomainClient client, LibvirtFiles files, IToolRunner tools,
    Func<VmDefinition, bool> isActive, TimeProvider time)
{
    private readonly PathCheck _paths = new(files.Local, time);
    private readonly DryRun _dryRun = new(client, files, tools, time);
    private readonly QemuIdentity _qemu = new(client);
    private readonly SecretTrial _secrets = new(client, files, tools, time);
    private readonly SlowChecks _machines = new(time);
    private readonly ConcurrentDictionary<ResourceId, bool> _isInDoubt = [];

    private sealed record Finding(string Text, bool IsCertain);

    public LibvirtTrial Trial { get; } = new(settings, client.Api, files);

    /// <summary>If set, no trial guest is started. The suspicions that one would have settled are put here.</summary>
    public Dictionary<ResourceId, string>? Untried { get; init; }

    /// <summary>Completes when the trials that the checks so far have begun are over.</summary>
    public Task Idle => Task.WhenAll(_machines.Idle, _secrets.Idle);

    /// <inheritdoc cref="IDriverReports.IsInDoubt" />
    public bool IsInDoubt(ResourceId id) => _isInDoubt.GetValueOrDefault(id);

    public async Task<IReadOnlyDictionary<ResourceId, string>> RunAsync(
        IEnumerable<VmDefinition> guests, CancellationToken cancellationToken)
    {
        var host = new HostAnswers(client, files);
        var claims = new HostClaims(host);
        Dictionary<ResourceId, List<Finding>> found = [];
        foreach (var guest in guests)
        {
            cancellationToken.ThrowIfCancellationRequested();
            try
            {
                found[guest.Id] = await FindingsAsync(guest, host, claims).ConfigureAwait(false);
            }
            catch (IOException e)
            {
                found[guest.Id] = [new(e.Message, IsCertain: true)];
            }
        }

        foreach (var (guest, conflict) in await claims.ConflictsAsync().ConfigureAwait(false))
            found[guest].Add(new(conflict, IsCertain: !host.HasHook));
        foreach (var (guest, findings) in found)
            _isInDoubt[guest] = findings.Count > 0 && !findings.Exists(finding => finding.IsCertain);
        return found.Where(guest => guest.Value.Count > 0).ToDictionary(
            guest => guest.Key, guest => string.Join("; ", guest.Value.Select(finding => finding.Text).Distinct()));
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

    private async Task<List<Finding>> FindingsAsync(VmDefinition guest, HostAnswers host, HostClaims claims)
    {
        var isGenerated = guest.Driver is not { IsFollowed: true };
        if (isGenerated && DomainXml.Refusal(guest) is { } refusal)
            return [new(refusal.TrimEnd('.'), IsCertain: true)];
        var bundle = isGenerated
            ? new DomainBundle(DomainXml.Of(guest, default, settings), [], [], [], [], HadAutostart: false)
            : DomainBundle.Decode(guest.Driver!);
        var domain = bundle.Effective();
        var firmware = new FirmwareState(files, domain);
        var sameNamed = (await host.DomainsAsync().ConfigureAwait(false))
            .Where(other => other.Value == domain.DomainName() && other.Key != guest.Uuid);
        var access = await _qemu.AccessAsync(domain, host).ConfigureAwait(false);
        var (images, missingVolumes) = await DomainImages.OfAsync(domain, host, access).ConfigureAwait(false);
        var replicated = firmware.Paths.Where(file => bundle.State.ContainsKey(file.Key)).Select(file => file.Value);
        List<NeededPath> paths =
        [
            .. images,
            .. DomainPaths.Installed(domain),
            .. DomainPaths.Variables(domain, replicated),
            .. host.HasHook ? [] : DomainPaths.Volatile(domain, host.DriverSetting("dynamic_ownership") != "0"),
        ];
        var (machine, nics) = (new MachineCheck(host), new NicCheck(host));
        var (missingPaths, deniedPaths) = await _paths.InspectAsync(paths).ConfigureAwait(false);
        var ofEmulator = await machine.ProblemsAsync(domain).ConfigureAwait(false);
        List<string> unfit =
        [
            .. sameNamed.Select(other => $"another domain is named {other.Value} (virsh domrename)"),
            .. ofEmulator,
            .. HostDevices.Missing(domain, bundle.PciModels),
            .. firmware.Mismatches(bundle),
        ];

        // A hook of the administrator may provide these.
        List<string> missing =
        [
            .. missingVolumes,
            .. missingPaths,
            .. await nics.ProblemsAsync(domain).ConfigureAwait(false),
            .. await new SecretCheck(host, files).ProblemsAsync(domain).ConfigureAwait(false),
        ];
        List<string> doubts =
        [
            .. deniedPaths,
            .. ofEmulator.Count > 0 ? [] : await MachineDoubtsAsync(guest.Id, domain, machine).ConfigureAwait(false),
            .. isActive(guest) ? [] : await machine.MissingPagesAsync(domain).ConfigureAwait(false),
            .. await nics.DoubtsAsync(domain).ConfigureAwait(false),
            .. await _secrets.DoubtsAsync(domain, host, access?.Qemu).ConfigureAwait(false),
        ];
        claims.Add(guest, domain, isActive(guest));

        // libvirt stops at its first error, and would only repeat one of these without its remedy.
        if (unfit.Count + missing.Count + doubts.Count == 0)
        {
            var dryRun = await _dryRun.OfAsync(domain, host).ConfigureAwait(false);
            unfit.AddRange(dryRun.Problems);
            missing.AddRange(await _paths.MissingAsync(dryRun.Paths).ConfigureAwait(false));
        }

        return
        [
            .. unfit.Select(text => new Finding(text, IsCertain: true)),
            .. missing.Select(text => new Finding(text, IsCertain: !host.HasHook)),
            .. doubts.Select(text => new Finding(text, IsCertain: false)),
        ];
    }

    // A trial of the host follows each change and each hour, and then this one is repeated too.
    private async Task<List<string>> MachineDoubtsAsync(ResourceId id, XElement domain, MachineCheck machine)
    {
        var suspicions = await machine.SuspicionsAsync(domain).ConfigureAwait(false);
        if (suspicions.Count == 0)
            return [];
        if (Untried is not null)
        {
            Untried[id] = string.Join("; ", suspicions);
            return [];
        }

        var trial = Trial.WithMachineOf(domain);
        var failure = await _machines.FindingAsync(
            trial.Text(), $"{Trial.Passed} {string.Concat(suspicions)}", _ => StartProof.MaxAge,
            () => Trial.StartAsync(trial, CancellationToken.None)).ConfigureAwait(false);
        return failure is null ? [] : suspicions;
    }
}
