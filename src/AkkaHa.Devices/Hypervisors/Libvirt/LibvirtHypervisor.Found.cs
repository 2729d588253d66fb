using System.Xml;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors.ByHand;

namespace AkkaHa.Devices.Hypervisors.Libvirt;

/// <content>
/// Domains that HA does not care for, and how it gets them while they run. From then on their UUIDs tell which they are, whatever libvirt calls them. What is
/// defined in libvirt, libvirt or a person could start beside HA: so a domain that HA takes over becomes transient.
/// </content>
public sealed partial class LibvirtHypervisor : IGuestFinder, ICopyFinder
{
    private volatile IReadOnlyDictionary<Guid, string>? _resources;

    // Somebody may define a guest anew, and turn its autostart on.
    private static readonly TimeSpan AutostartLook = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan AutostartRetry = TimeSpan.FromSeconds(10);

    /// <inheritdoc />
    public void Know(IEnumerable<GuestTraits> guests)
    {
        var resources = guests.ToDictionary(guest => guest.Uuid, guest => VmDefinition.NameOf(guest.Id));
        var isFirst = _resources is null;
        _resources = resources;
        // Before, a name alone made a guest of HA. Later nothing is forgotten while it lives: a guest that was removed from HA still has its disks.
        var living = isFirst ? LibvirtProcess.FindAll(resources) : null;
        var own = living?.Select(process => process.Id).ToHashSet();
        // What an earlier daemon was sending has left since. Its mark would be taken for one of the next copy here.
        foreach (var name in living is null ? [] : resources.Values.Except(living.Select(process => process.Name)))
            Forget(SendingOf(name));
        foreach (var guest in _guests.Where(guest => own?.Contains(guest.Value.Process.Id) == false))
            _guests.TryRemove(guest);
        _ = KeepFromStartingAsync(resources);
    }

    /// <summary>
    /// A node that a guest was on before may still have it defined, and libvirt would start it there when the host boots, beside the one that runs. So the autostart of
    /// HA's guests is turned off, again and again until other guests are known.
    /// </summary>
    private async Task KeepFromStartingAsync(IReadOnlyDictionary<Guid, string> resources)
    {
        while (ReferenceEquals(resources, _resources))
        {
            var automatic = await _virsh.RunAsync(_settings.Timeouts.Command, CancellationToken.None, "list", "--all", "--autostart", "--uuid").ConfigureAwait(false);
            foreach (var domain in automatic.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
            {
                if (automatic.Problem is null && Guid.TryParse(domain, out var uuid) && resources.ContainsKey(uuid))
                    await ProblemOfAsync(["autostart", "--disable", domain]).ConfigureAwait(false);
            }

            await Task.Delay(automatic.Problem is null ? AutostartLook : AutostartRetry, _time).ConfigureAwait(false);
        }
    }

    /// <inheritdoc />
    public async Task<IReadOnlyList<FoundGuest>> FindAsync(IReadOnlySet<Guid> known, CancellationToken cancellationToken = default)
    {
        var running = await _virsh.RunAsync(_settings.Timeouts.Command, cancellationToken, "list", "--uuid").ConfigureAwait(false);
        List<FoundGuest> found = [];
        foreach (var line in running.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        {
            if (!Guid.TryParse(line, out var uuid) || known.Contains(uuid))
                continue;
            // One that ends meanwhile is described no more.
            var described = await _virsh.RunAsync(_settings.Timeouts.Command, cancellationToken, "dumpxml", line).ConfigureAwait(false);
            if (described.Problem is null && Read(described.Output) is { } guest)
                found.Add(guest);
        }

        return found;
    }

    /// <inheritdoc />
    public async Task<HandOverOutcome> HandOverAsync(Guid guest, HandOverStep step, CancellationToken cancellationToken = default)
    {
        var domain = guest.ToString();
        if (step == HandOverStep.GiveBack)
            return new HandOverOutcome(await ProblemOfAsync(["autostart", domain]).ConfigureAwait(false));
        var told = await _virsh.RunAsync(_settings.Timeouts.Command, cancellationToken, "dominfo", domain).ConfigureAwait(false);
        if (told.Problem is not null)
            return new HandOverOutcome(told.Problem);
        if (step == HandOverStep.Hold)
            return Says(told, "Autostart", "enable") ? new HandOverOutcome(await ProblemOfAsync(["autostart", "--disable", domain]).ConfigureAwait(false), WasAutomatic: true) : new HandOverOutcome(null);
        return Says(told, "Persistent", "yes") ? new HandOverOutcome(await ProblemOfAsync(["undefine", "--keep-nvram", domain]).ConfigureAwait(false)) : new HandOverOutcome(null);
    }

    private async Task<string?> ProblemOfAsync(IReadOnlyList<string> command) =>
        (await _virsh.RunAsync(_settings.Timeouts.Command, CancellationToken.None, command).ConfigureAwait(false)).Problem;

    private static bool Says(VirshAnswer answer, string name, string value) =>
        answer.Output.Split('\n').Any(line => line.StartsWith(name + ":", StringComparison.Ordinal) && line[(name.Length + 1)..].Trim() == value);

    private static FoundGuest? Read(string xml)
    {
        try
        {
            return DomainReader.Read(xml);
        }
        catch (Exception e) when (e is XmlException or FormatException or ArgumentException or OverflowException)
        {
            return null;
        }
    }
}
