using AkkaHa.Devices.Drivers.Inventory;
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

    public static bool IsCall(HostProcess process) => Platforms.IsVirshStart(process, InheritedStart.Variable);

    public static List<HostProcess> Unanswered(GuestRecord record, string runDirectory) =>
        InheritedStart.MarkedProcesses(record, runDirectory, ofAnyStart: true).FindAll(IsCall);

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
