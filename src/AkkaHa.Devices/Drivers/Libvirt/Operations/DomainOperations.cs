using System.Text;
using System.Xml.Linq;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Devices.Drivers.Libvirt.Copies;
using AkkaHa.Devices.Drivers.Libvirt.Domains;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Drivers.Libvirt.Operations;

/// <summary>
/// Reads a running domain's jobs from its status file. libvirt records each job there before it begins, and reading the
/// file neither starts a process nor waits for the job.
/// </summary>
internal sealed class DomainOperations(LibvirtFiles files)
{
    /// <summary>The operation; null if there is none, or the file cannot be read.</summary>
    public GuestOperation? Read(string domain) => ReadJobs(domain) is { } status ? Of(status) : null;

    public bool IsMigratingAway(string domain) => ReadJobs(domain).Get("job", "async") == "migration out";

    /// <summary>The target name of a disk that has a block job; null if none has.</summary>
    public string? DiskWithJob(string domain) =>
        ReadJobs(domain) is { } status ? BlockJob(status).Get("disk", "dst") : null;

    /// <summary>A value that changes with the file.</summary>
    public string Stamp(string domain)
    {
        try
        {
            return files.Stamp(files.Status(domain));
        }
        catch (IOException)
        {
            return "";
        }
    }

    private static GuestOperation? Of(XElement status) => status.Get("job", "async") switch
    {
        "snapshot" => new(OperationKind.Snapshot, "a snapshot"),
        "save" => new(OperationKind.Snapshot, "a save of its memory"),
        "dump" => new(OperationKind.Snapshot, "a dump of its memory"),
        "backup" => IsRehearsal(status) ? null : new(OperationKind.Backup, "a backup"),
        // A migration with local disks has block jobs of its own.
        "migration out" or "migration in" or "start" => null,
        _ => BlockJob(status).Get("type") is { } type ? new(OperationKind.BlockJob, $"a block job ({type})") : null,
    };

    private static XElement? BlockJob(XElement status) => status.Elements("blockjobs").Elements("blockjob")
        .FirstOrDefault(job => job.Get("type") is not ("backup" or "create"));

    // A rehearsal gives way to a migration by itself.
    private static bool IsRehearsal(XElement status) => status.Elements("backups").Elements("domainbackup")
        .Any(backup => Path.GetFileName(backup.Get("server", "socket")) == PullBackup.SocketName);

    private XElement? ReadJobs(string domain) => BestEffort.Read(() =>
    {
        var bytes = File.ReadAllBytes(files.Local(files.Status(domain)));
        var hasJobs = bytes.AsSpan().IndexOf("<job "u8) >= 0 || bytes.AsSpan().IndexOf("<blockjob "u8) >= 0;
        return hasJobs ? DomainElements.Parse(Encoding.UTF8.GetString(bytes)) : null;
    });
}
