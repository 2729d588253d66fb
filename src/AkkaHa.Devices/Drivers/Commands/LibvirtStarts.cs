using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Commands;

/// <summary>
/// The <c>virsh</c> calls with which a command, such as the VirtualDomain agent, asks libvirt to start a guest. Libvirt
/// continues a start whose caller has died, and no stop finds the domain until libvirt lists it, which happens late.
/// Only the reply shows that libvirt is done, so a call is awaited and never killed.
/// </summary>
internal static class LibvirtStarts
{
    // The resolution of a process's age.
    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(1.0 / ProcessStat.TicksPerSecond);

    /// <summary>
    /// Whether a process is such a call. One that stays attached to the console, or whose exit destroys the guest, is
    /// not.
    /// </summary>
    public static bool IsCall(ProcessStat process) =>
        process.Name == "virsh" && InheritedStart.IsMarked(process)
        && process.Arguments()?.SelectMany(argument => argument.Split(' ')).ToList() is { } words
        && words.Exists(word => word is "create" or "start" or "restore")
        && !words.Exists(word => word is "--console" or "--autodestroy");

    public static List<ProcessStat> Unanswered(GuestRecord record, string runDirectory) =>
        InheritedStart.MarkedProcesses(record, runDirectory, ofAnyStart: true).FindAll(IsCall);

    /// <summary>The uptimes of the libvirt daemons that this process can see.</summary>
    public static List<TimeSpan> DaemonAges() =>
    [
        .. from process in ProcessStat.ReadAll()
           where process is { IsDead: false, Name: "libvirtd" or "virtqemud" or "virtlxcd" or "virtxend" or "virtchd" }
               && !MachineMark.IsOfAnother(process.Id)
           select process.Uptime(),
    ];

    /// <summary>
    /// Whether libvirt was restarted since a call. If no daemon is visible, the one that got the call may still run
    /// unseen.
    /// </summary>
    public static bool IsRestarted(List<TimeSpan> daemonAges, TimeSpan sinceCall) =>
        daemonAges.Count > 0 && daemonAges.TrueForAll(age => age + Tick < sinceCall);

    /// <summary>Waits for the replies; false on a timeout.</summary>
    public static Task<bool> AwaitAsync(GuestRecord record, string runDirectory, TimeSpan timeout, TimeProvider time)
    {
        var calls = Unanswered(record, runDirectory).Select(call => WatchedProcess.Open(call.Id)).OfType<WatchedProcess>();
        return Task.WhenAll(calls.Select(call => call.Exited)).IsCompletedWithinAsync(timeout, time);
    }
}
