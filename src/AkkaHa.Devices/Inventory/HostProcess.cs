using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Inventory;

/// <summary>
/// A process on this host. Nothing but its <see cref="Stat"/> is read until it is asked for. The command line is read
/// once; everything else is read on each call.
/// </summary>
internal sealed class HostProcess(ProcessStat stat)
{
    // These write on behalf of other nodes, which report for themselves. They also keep a file open long after such a
    // node was powered off.
    private static readonly string[] _storageServers = ["smbd", "ganesha.nfsd", "tgtd"];

    public ProcessStat Stat => stat;

    public int Id => stat.Id;

    public CommandLine CommandLine { get => field ??= KnownQemus.Find(stat)?.CommandLine ?? ReadCommandLine(); init; }

    /// <summary>
    /// The file name of its executable, with links resolved; null if it has none or is unreadable. After an upgrade,
    /// many processes run an executable that was deleted.
    /// </summary>
    public string? Program => Path.GetFileName(Link("exe")?.Replace(" (deleted)", "", StringComparison.Ordinal));

    /// <summary>Whether it is QEMU, by its first argument or by its executable.</summary>
    public bool IsQemu => CommandLine.Arguments is [var first, ..]
        && (IsQemuProgram(Path.GetFileName(first)) || (Program is { } program && IsQemuProgram(program)));

    /// <summary>Whether an earlier scan has found it to be QEMU. This reads nothing.</summary>
    public bool IsKnownQemu => KnownQemus.Find(stat) is not null;

    public bool IsShell => Program is "sh" or "dash" or "bash" or "zsh" or "ksh" or "busybox";

    /// <summary>
    /// Whether it is in this process's PID namespace. If not, it runs in a container or on a lab machine, which counts
    /// as another host.
    /// </summary>
    public bool IsOfThisHost => Link("ns/pid") == ProcFs.LinkTarget("/proc/self/ns/pid");

    public bool IsOfAnotherMachine => MachineMark.IsOfAnother(Id);

    /// <summary>Whether this node is responsible for its writes.</summary>
    public bool WritesForThisNode =>
        Id != Environment.ProcessId && !IsOfAnotherMachine && !_storageServers.Contains(Program);

    /// <summary>False if it has exited or is inaccessible, and only appears to have no files open.</summary>
    public bool HasReadableFiles => OpenFile.Descriptors(Id).Any();

    public QemuDisks Disks => new(Id, CommandLine, OpenFile.Of(Id));

    public IEnumerable<OpenFile> WrittenFiles(Func<string, bool>? filter = null) =>
        OpenFile.Of(Id, filter).Where(file => file.IsWritten);

    public string? Variable(string name) => KnownQemus.VariableOf(Id, name);

    public string? Link(string name) => ProcFs.LinkTarget(ProcFs.PathOf(Id, name));

    /// <summary>
    /// Whether it has a command's arguments and variables. An interpreter may precede the program, and only an agent's
    /// environment names its guest.
    /// </summary>
    public bool IsCallOf(ToolCommand command) =>
        ProcFs.Entries(Id, "cmdline") is { } arguments
        && arguments.TakeLast(command.Arguments.Count).SequenceEqual(command.Arguments)
        && ProcFs.Entries(Id, "environ") is { } environment
        && command.Environment.All(variable => environment.Contains($"{variable.Key}={variable.Value}"));

    private CommandLine ReadCommandLine()
    {
        var read = new CommandLine(ProcFs.OrDefault(ReadArguments) ?? []);
        if (read.IsComplete && IsQemuProgram(Path.GetFileName(read.Arguments[0])))
            KnownQemus.Add(stat, read);
        return read;
    }

    private string[] ReadArguments() =>
        stat.HasMemory && ProcessMemory.Read(stat.ProcDirectory + "cmdline") is { Length: > 0 } text
            ? text.Split('\0')
            : [stat.Name];

    // A wrapper often replaces the program, which is then renamed to 'kvm.real' or the like.
    private static bool IsQemuProgram(string program) =>
        program.StartsWith("qemu-system-", StringComparison.Ordinal)
        || program.Split('.')[0] is "qemu-kvm" or "kvm" or "qemu";
}
