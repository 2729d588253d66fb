using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Host.Qemu;

/// <summary>Interprets QEMU's <c>query-status</c> (its enum RunState).</summary>
internal static class QemuStatus
{
    public static (RunState State, Standstill Standstill) Of(string? status) => status switch
    {
        "running" => (RunState.Running, Standstill.None),
        "inmigrate" => (RunState.Incoming, Standstill.Unsaid),
        "prelaunch" => (RunState.Prelaunch, Standstill.Unsaid),
        "paused" or "debug" => (RunState.Paused, Standstill.Paused),
        "suspended" => (RunState.Paused, Standstill.Asleep),
        "io-error" => (RunState.Paused, Standstill.DiskError),
        "watchdog" => (RunState.Paused, Standstill.Watchdog),
        "finish-migrate" or "save-vm" or "restore-vm" => (RunState.Paused, Standstill.Unsaid),
        "guest-panicked" => (RunState.Stopped, Standstill.Panicked),
        "shutdown" => (RunState.Stopped, Standstill.SwitchedOff),
        "postmigrate" => (RunState.Stopped, Standstill.MovedAway),
        "internal-error" => (RunState.Stopped, Standstill.Broken),
        _ => (RunState.Unknown, Standstill.None),
    };
}
