using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using System.Text;
using AkkaHa.Core.Decisions.Following;
using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Drivers.Proxmox.Ha;

/// <summary>Reads and writes Proxmox's HA files. Every call goes to pmxcfs, and may block or throw.</summary>
internal sealed class HaFolder(ProxmoxHost host)
{
    public const string Domain = "ha";

    private static readonly TimeSpan RenameTimeout = TimeSpan.FromSeconds(1);

    private readonly HaLocks _locks = new(host);
    private readonly ClusterLock _domain = new(host, $"domain-{Domain}");
    private readonly ConcurrentDictionary<string, string?> _lastRead = new();

    private string Modules => host.Modules + "/HA";

    /// <summary>The installed modules are asked, since a backport can have a feature before its version does.</summary>
    public HaFeatures Features() => new(
        File.Exists(Modules + "/Rules.pm"),
        Mentions("Rules/NodeAffinity.pm", "negative"),
        Mentions("Resources.pm", "auto-rebalance"));

    public HaTexts Read() => new(
        Text("ha/resources.cfg"), Text("ha/groups.cfg"), Text("ha/rules.cfg"), Text("datacenter.cfg"),
        Text("ha/crm_commands"));

    /// <summary>Null if AkkaHa is not the manager.</summary>
    public HaTexts? ReadAsManager()
    {
        // While pmxcfs restarts, its files seem to be deleted. So the same instance must be there before and after.
        var instance = Instance();
        var texts = _locks.IsPinned ? Read() : null;
        var isStillPinned = _locks.IsPinned;
        if (Instance() != instance)
            throw new IOException($"{host.Etc} was restarted");
        return isStillPinned ? texts : null;
    }

    /// <summary>Changes the files under Proxmox's lock. False if that is taken, or the change returns null.</summary>
    public bool TryChange(Func<HaTexts, HaTexts?> change)
    {
        if (!_domain.TryTake())
            return false;
        try
        {
            if (ReadAsManager() is not { } before || change(before) is not { } after)
                return false;
            // In this order, an interrupted change is completed by the next one.
            WriteIfChanged("ha/rules.cfg", before.Rules, after.Rules);
            WriteIfChanged("ha/resources.cfg", before.Resources, after.Resources);
            WriteIfChanged("ha/crm_commands", before.Queue, after.Queue);
            if (after.Groups != before.Groups)
                File.Delete(host.Etc + "/ha/groups.cfg");
            return true;
        }
        finally
        {
            _domain.Release();
        }
    }

    /// <summary>Writes the manager's status, and that of the given nodes.</summary>
    public void Publish(HaStatus status, IEnumerable<HaNode> agents, DateTimeOffset now)
    {
        if (!_locks.IsPinned)
            return;
        // A new node arrives with its LRM running, which would start the guests that the status lists on it.
        foreach (var node in status.Nodes)
            _locks.Pin(node.Name.Value);
        Write("ha/manager_status", HaStatusFiles.Manager(status, now));
        foreach (var node in agents.Where(node => Directory.Exists($"{host.Etc}/nodes/{node.Name}")))
            Write($"nodes/{node.Name}/lrm_status", HaStatusFiles.Agent(node, now));
    }

    private string Instance()
    {
        _ = File.ReadAllText(host.Etc + "/.members");
        var versions = TryRead(host.Etc + "/.version") ?? "";
        return Array.Find(versions.Split(','), part => part.Contains("starttime", StringComparison.Ordinal)) ?? "";
    }

    public bool Mentions(string module, string word) =>
        ProxmoxHost.Lines($"{Modules}/{module}").Any(line => line.Contains(word, StringComparison.Ordinal));

    // Any error but a missing file must not read as an empty one.
    private string Text(string name)
    {
        var path = $"{host.Etc}/{name}";
        string? text = null;
        return SpinWait.SpinUntil(IsSettled, RenameTimeout)
            ? text!
            : throw new IOException($"{path} is being replaced");

        // When another node replaces a file, its open readers go on in the new version. So a change is read twice.
        bool IsSettled()
        {
            text = TryRead(path) ?? (IsBeingReplaced(path) ? null : "");
            var isRepeated = text is not null && text == _lastRead.GetValueOrDefault(name);
            _lastRead[name] = text;
            return isRepeated;
        }
    }

    // Latin-1 keeps every byte of a comment as it is.
    private static string? TryRead(string path)
    {
        try
        {
            // Most clusters lack one of the files, and an exception at each poll would cost more than the poll.
            var isMissing = LibC.Access(path, 0) != 0 && Marshal.GetLastPInvokeError() == LibC.ENoEnt;
            return isMissing ? null : File.ReadAllText(path, Encoding.Latin1);
        }
        catch (FileNotFoundException)
        {
            return null;
        }
    }

    // A rename over a file that someone has open is not atomic: libfuse first hides the old file. A listing is atomic,
    // and has either the new file or its temporary name.
    private static bool IsBeingReplaced(string path)
    {
        var directory = new FileInfo(path).Directory!;
        var names = directory.Exists ? Directory.GetFileSystemEntries(directory.FullName) : [];
        bool Has(string prefix) => names.Any(name => name.StartsWith(prefix, StringComparison.Ordinal));
        return names.Contains(path) || (Has($"{path}.tmp.") && Has($"{directory.FullName}/.fuse_hidden"));
    }

    private void WriteIfChanged(string name, string before, string after)
    {
        if (after != before)
            Write(name, after);
    }

    private void Write(string name, string text)
    {
        if (name.StartsWith("ha/", StringComparison.Ordinal) && !Directory.Exists(host.Etc + "/ha") && _locks.IsPinned)
            Directory.CreateDirectory(host.Etc + "/ha");
        AtomicFile.Write($"{host.Etc}/{name}", Encoding.Latin1.GetBytes(text), FileStyle.Pmxcfs);
    }
}
