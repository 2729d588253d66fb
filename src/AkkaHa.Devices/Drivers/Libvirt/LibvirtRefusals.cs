using System.Text.RegularExpressions;
using System.Xml.Linq;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Libvirt.Copies;
using AkkaHa.Devices.Drivers.Libvirt.Domains;
using AkkaHa.Devices.Drivers.Libvirt.Rpc;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory.Libvirt;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Drivers.Libvirt;

/// <summary>
/// Finds out why libvirt has refused a command. Its daemons write errors in their own language, and one error
/// number covers many causes. So the cause is taken from the state of the domain and the host, and from the names in
/// the error. Only the lines that libvirt quotes from QEMU are always English.
/// </summary>
internal sealed partial class LibvirtRefusals(LibvirtSettings settings, LibvirtApi libvirt)
{
    private const long FullBelowBytes = 64 * 1024;

    private readonly LibvirtFiles _files = new(settings);

    /// <summary>A ping fails in the same way without a channel, without an agent, and without libvirt.</summary>
    public async Task<AgentAnswer> OfAgentPingAsync(Guid uuid, CancellationToken cancellationToken)
    {
        var live = await libvirt.Until(cancellationToken).XmlAsync(uuid).ConfigureAwait(false);
        return live.Value is null ? AgentAnswer.NotAsked
            : CopyDomain.Agent(DomainElements.Parse(live.Value)) is null ? AgentAnswer.NoChannel
            : AgentAnswer.Silent;
    }

    /// <summary>
    /// <c>Started</c> if the guest had been resumed already. virtlockd and sanlock take a domain's locks when it is
    /// resumed, so with one of them a guest that stays paused waits for a lock.
    /// </summary>
    public async Task<StartVerdict> OfResumeAsync(Guid uuid, LibvirtAnswer refusal, CancellationToken cancellationToken)
    {
        if (!refusal.IsAnswered)
            return StartVerdict.Failed;
        return (await libvirt.Until(cancellationToken).StateAsync(uuid).ConfigureAwait(false)).Value switch
        {
            { IsRunning: true } or { IsPausedByDiskError: true } => StartVerdict.Started,
            { IsPaused: true } when HasLockManager() => StartVerdict.DiskLocked,
            _ => StartVerdict.Failed,
        };
    }

    /// <summary>Whether libvirt has the status file of a run of the domain. It costs no call.</summary>
    public bool HasStatusFile(string domainXml) =>
        BestEffort.Read(() => File.Exists(_files.Local(_files.Status(DomainElements.Parse(domainXml).DomainName()))));

    public async Task<bool> IsActiveAsync(Guid uuid, CancellationToken cancellationToken) =>
        await libvirt.Until(cancellationToken).FindAsync(uuid).ConfigureAwait(false) is { Value.IsActive: true };

    /// <summary>Whether a disk, the host or the guest itself has failed the creation of a domain.</summary>
    public StartVerdict OfCreate(string domainXml, string problem)
    {
        var domain = DomainElements.Parse(domainXml);
        bool IsNamed(string name) => problem.Contains(name, StringComparison.Ordinal);

        // QEMU repeats the option that it fails on. An error that names a disk without it is libvirt's own.
        return StartErrors.Classify(problem) is not StartVerdict.Failed and var ofQemu ? ofQemu
            : !IsNamed("-blockdev") && DiskFiles(domain).Any(IsNamed) ? StartVerdict.DiskMissing
            : Links(domain).Any(link => IsNamed(link) && !HostDevices.HasInterface(link)) ? StartVerdict.HostLacks
            : IsOutOfSpace(domain.DomainName()) ? StartVerdict.HostLacks
            : StartVerdict.Failed;
    }

    private static IEnumerable<string> DiskFiles(XElement domain) => domain.Devices("disk").Descendants("source")
        .Select(source => source.Get("volume") is { } name ? $"/{name}" : source.Get("file") ?? source.Get("dev"))
        .OfType<string>();

    private static IEnumerable<string> Links(XElement domain) => domain.Devices("interface").Elements("source")
        .Select(source => source.Get("bridge") ?? source.Get("dev")).OfType<string>();

    private bool IsOutOfSpace(string name) =>
        _files.Logs(name).Append(_files.Status(name)).Select(file => Path.GetDirectoryName(file)!).Append(_files.Data)
            .Any(directory =>
                BestEffort.Read(() => new DriveInfo(_files.Local(directory)).AvailableFreeSpace < FullBelowBytes));

    private bool HasLockManager() =>
        BestEffort.Read(() => LockManager().IsMatch(File.ReadAllText(_files.Local(_files.DriverSettings))));

    [GeneratedRegex("""^[ \t]*lock_manager[ \t]*=[ \t]*["'](lockd|sanlock)["']""", RegexOptions.Multiline)]
    private static partial Regex LockManager();
}
