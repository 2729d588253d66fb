using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Inventory.Records;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Commands;

/// <summary>
/// The processes of a guest's start command, and those that it has left. They outlive the command and the daemon, and
/// could start the guest after it was found not to run. They are therefore marked in their environment, which works
/// even if the settings change, and killed before the guest is reported as stopped. A process that has lost the mark
/// descends from the <see cref="StartKeeper"/>, which has it.
/// </summary>
/// <param name="record">The guest and its start.</param>
/// <param name="guests">All recorded guests.</param>
/// <param name="settings">The driver's settings.</param>
/// <param name="time">The clock.</param>
internal sealed class StartProcesses(
    GuestRecord record, Func<IEnumerable<GuestRecord>> guests, CommandSettings settings, TimeProvider time)
{
    private const string Variable = "AKKAHA_START";

    // A script may clean up after its guest.
    private static readonly TimeSpan LauncherGrace = TimeSpan.FromMilliseconds(500);

    private string Mark => $"{record.Name} {GuestToken.Format(record.Token)}";

    public ToolCommand Marked(ToolCommand start) => start with
    {
        Environment = new Dictionary<string, string?>(start.Environment)
        {
            [Variable] = Mark,
            [StartMark.Variable] = settings.RunDirectory,
        },
        Spares = Spared(ofAnyStart: false),
    };

    /// <summary>
    /// The live processes of the start command itself. <paramref name="start"/> is the current command, for records
    /// without start arguments.
    /// </summary>
    public List<HostProcess> Commands(ToolCommand start) =>
        // Child processes inherit the mark, but only the command itself also has its arguments.
        HostInventory.CallsOf(record.StartArguments is { } arguments
            ? start with { Arguments = arguments, Environment = new Dictionary<string, string?> { [Variable] = Mark } }
            : start);

    /// <summary>
    /// The <c>virsh</c> calls with which a command, such as the VirtualDomain agent, asks libvirt to start the guest.
    /// Libvirt continues a start whose caller has died, and no stop finds the domain until libvirt lists it, which
    /// happens late. Only the reply shows that libvirt is done, so a call is awaited and never killed.
    /// </summary>
    public List<HostProcess> UnansweredCalls() =>
        Find(ofAnyStart: true).FindAll(process => Platforms.IsVirshStart(process, Variable));

    /// <summary>Waits for the replies to the <see cref="UnansweredCalls"/>; false on a timeout.</summary>
    public Task<bool> AwaitAnswersAsync(TimeSpan timeout) => ExitWithinAsync(Watch(UnansweredCalls()), timeout);

    /// <summary>
    /// Kills the command and everything that it started; false if a process cannot be killed. If the command has
    /// already exited, the guest may be running, and is left alone.
    /// </summary>
    public async Task<bool> AbortAsync(ToolCommand start)
    {
        var (commands, spares) = (Commands(start), Spared(ofAnyStart: false));
        return commands.Count == 0
            || (await KillTreesAsync(commands, spares).ConfigureAwait(false)
                && await KillAllAsync(ofAnyStart: false, spares).ConfigureAwait(false));
    }

    /// <summary>
    /// Kills what the start has left, even in other sessions; false if a process cannot be killed.
    /// <paramref name="ofAnyStart"/> includes earlier starts. That is the last resort: they may have left a server in
    /// which other guests run.
    /// </summary>
    public Task<bool> KillAllAsync(bool ofAnyStart = false) => KillAllAsync(ofAnyStart, Spared(ofAnyStart));

    /// <summary>
    /// Kills the shell scripts that any start has left, unless they exit by themselves; false if one cannot be killed.
    /// A loop that restarts the guest after a crash may outlive a stop that found no guest.
    /// </summary>
    public async Task<bool> KillLaunchersAsync()
    {
        if (Launchers() is not { Count: > 0 } exiting)
            return true;
        await ExitWithinAsync(exiting, LauncherGrace).ConfigureAwait(false);
        var began = time.GetTimestamp();
        // A script may fork during the scan.
        while (Launchers() is { Count: > 0 } scripts)
        {
            if (time.GetElapsedTime(began) > settings.KillTimeout)
                return false;
            var kills = scripts.Select(script => script.KillAndWaitAsync(settings.KillTimeout, time));
            if (!(await Task.WhenAll(kills).ConfigureAwait(false)).All(isGone => isGone))
                return false;
        }

        return true;
    }

    private List<HostProcess> Find(bool ofAnyStart)
    {
        bool IsMeant(string? mark) =>
            mark == Mark || (ofAnyStart && mark?.StartsWith(record.Name + " ", StringComparison.Ordinal) == true);
        bool HasMark(HostProcess process) =>
            process.Variable(StartMark.Variable) == settings.RunDirectory && IsMeant(process.Variable(Variable));
        return [.. HostInventory.Processes().Where(HasMark)];
    }

    // Other guests may run in a server that a start launched, so only shells count, and none that runs in a server.
    private List<WatchedProcess> Launchers()
    {
        var left = new ProcessForest(Find(ofAnyStart: true));
        return Watch(left.Members.Where(process => process.IsShell && !left.ServerAndBranchOf(process.Stat).Any()));
    }

    /// <summary>Selects the processes that survive the kill of a start. The process table is read lazily.</summary>
    private Predicate<ProcessStat> Spared(bool ofAnyStart)
    {
        var needed = new Lazy<HashSet<int>>(() => [.. NeededByOthers(ofAnyStart)]);
        return stat => Platforms.IsVirshStart(new HostProcess(stat), Variable) || needed.Value.Contains(stat.Id);
    }

    /// <summary>
    /// A start may launch a server, such as tmux, in which other guests are started later. They descend from that start
    /// and have its mark, so they are identified by the disks on their command lines. Each needs the server, and its
    /// own process tree below it.
    /// </summary>
    private IEnumerable<int> NeededByOthers(bool ofAnyStart)
    {
        var others = guests().Where(guest => guest.Name != record.Name).ToList();
        var left = new ProcessForest(others.Count > 0 ? Find(ofAnyStart) : []);
        return from process in left.Members
               where others.Exists(other => NamesDisk(process, other, record) && !NamesDisk(process, record, other))
               from needed in left.ServerAndBranchOf(process.Stat)
               select needed;
    }

    // An image that both guests use identifies neither.
    private static bool NamesDisk(HostProcess process, GuestRecord of, GuestRecord notOf)
    {
        var others = notOf.Definition.Disks.Select(disk => disk.Path).ToList();
        return of.Definition.Disks.Select(disk => disk.Path).Except(others)
            .Any(path => process.CommandLine.Mentions(path, others));
    }

    private async Task<bool> KillAllAsync(bool ofAnyStart, Predicate<ProcessStat> spares)
    {
        var started = time.GetTimestamp();
        // Two clean scans are needed: a process that exits during a scan may have forked just before.
        for (var isClean = false; ;)
        {
            var left = Find(ofAnyStart).FindAll(process => !spares(process.Stat));
            if (left.Count == 0 && isClean)
                return true;
            isClean = left.Count == 0;
            if (!await KillTreesAsync(left, spares).ConfigureAwait(false)
                || time.GetElapsedTime(started) > settings.KillTimeout)
                return false;
        }
    }

    private async Task<bool> KillTreesAsync(List<HostProcess> roots, Predicate<ProcessStat> spares)
    {
        foreach (var process in roots.SelectMany(root => ProcessTree.Kill(root.Id, spares)).ToList())
        {
            if (WatchedProcess.Open(process) is { } left
                && !await left.KillAndWaitAsync(settings.KillTimeout, time).ConfigureAwait(false))
                return false;
        }

        return true;
    }

    private static List<WatchedProcess> Watch(IEnumerable<HostProcess> processes) =>
        [.. processes.Select(process => WatchedProcess.Open(process.Id)).OfType<WatchedProcess>()];

    private Task<bool> ExitWithinAsync(List<WatchedProcess> processes, TimeSpan timeout) =>
        Task.WhenAll(processes.Select(process => process.Exited)).IsCompletedWithinAsync(timeout, time);
}
