using AkkaHa.Devices.Host;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Hypervisors.Commands;

/// <summary>
/// The calls of <c>virsh</c> by which a command has asked libvirt to start a guest, as the agent VirtualDomain does. Libvirt goes on with a start whose caller is dead, and lists
/// the domain only late: no stop finds it before. Only its answer tells that libvirt is done, so the call is waited for and never killed.
/// </summary>
internal static class LibvirtStarts
{
    // The kernel tells the age of a process no more exactly.
    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(1.0 / ProcessStat.TicksPerSecond);

    /// <summary>Whether a process is such a call. One that stays for the console, or whose end ends the guest, is none.</summary>
    public static bool IsCall(ProcessStat process) =>
        process.Name == "virsh" && InheritedStart.IsMarked(process) && process.Arguments()?.SelectMany(argument => argument.Split(' ')).ToList() is { } words
        && words.Exists(word => word is "create" or "start" or "restore") && !words.Exists(word => word is "--console" or "--autodestroy");

    /// <summary>The calls for a guest that libvirt has not answered yet.</summary>
    public static List<ProcessStat> Open(GuestRecord record, string runDirectory) => InheritedStart.Left(record, runDirectory, ofAnyStart: true).FindAll(IsCall);

    /// <summary>How long the daemons of libvirt have lived that this process can see.</summary>
    public static List<TimeSpan> DaemonAges() =>
    [
        .. from process in ProcessStat.ReadAll()
           where process is { IsDead: false, Name: "libvirtd" or "virtqemud" or "virtlxcd" or "virtxend" or "virtchd" } && !MachineMark.IsOfAnother(process.Id)
           select process.Uptime(),
    ];

    /// <summary>Whether libvirt was restarted since a call. Where no daemon is seen, the one that got the call may live out of sight.</summary>
    public static bool IsRestarted(List<TimeSpan> daemonAges, TimeSpan sinceCall) => daemonAges.Count > 0 && daemonAges.TrueForAll(age => age + Tick < sinceCall);

    /// <summary>Waits for the answers; false if one has not come in time.</summary>
    public static Task<bool> AwaitAsync(GuestRecord record, string runDirectory, TimeSpan patience, TimeProvider time) =>
        Task.WhenAll(Open(record, runDirectory).Select(call => WatchedProcess.Open(call.Id)).OfType<WatchedProcess>().Select(call => call.Exited)).IsCompletedWithinAsync(patience, time);
}
