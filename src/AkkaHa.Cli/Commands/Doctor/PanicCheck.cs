using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Processes;
using AkkaHa.Node;
using AkkaHa.Node.Settings;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Commands.Doctor;

/// <summary>Reports whether a kernel panic of this host would end its grace period.</summary>
internal static class PanicCheck
{
    public static async Task<IEnumerable<Finding>> RunAsync(NodeSettings settings)
    {
        var devices = new DeviceFactory(SystemClock.Instance, new ToolRunner(SystemClock.Instance));
        var log = devices.FenceLevels(settings).GetValueOrDefault(settings.Node, []).SelectMany(level => level)
            .Select(device => device.EventLog).FirstOrDefault(log => log is not null);
        if (log is null || settings.Self.IsArbiter)
            return [];
        var kernel = KernelPanic.OfThisHost();
        int? free = null;
        try
        {
            if (kernel.IsLogged)
                free = await log.FreeRecordsAsync(settings.Node).ConfigureAwait(false);
        }
        catch (IOException)
        {
            // A host often cannot reach its own BMC over the network.
        }

        return [Judge(kernel, settings.WaitsForCrashDump, free, settings.Timing.SilentGrace)];
    }

    public static Finding Judge(KernelPanic kernel, bool waitsForDump, int? freeRecords, TimeSpan grace)
    {
        var waits = FormattableString.Invariant($"After a kernel panic, the failover waits {grace.TotalSeconds:0} s");
        Finding Delay(string cause) => new(false, $"{waits}: {cause}") { IsOpen = true };
        return kernel switch
        {
            { HasCrashKernel: true } when waitsForDump =>
                new(false, $"{waits} for the crash kernel (akkaha.fencing.wait-for-crash-dump)."),
            { IsLogged: false } => Delay(
                "Linux does not log it in the BMC. Run: modprobe ipmi_si && echo string >" + KernelPanic.ActionFile),
            { HasCrashKernel: true, LogsBeforeCrashKernel: false } => Delay(
                "the crash kernel starts before the panic is logged. Boot with crash_kexec_post_notifiers=1."),
            _ when freeRecords == 0 => Delay(
                "the BMC's event log is full, and may drop new records. Save it, then run: ipmitool sel clear"),
            _ => new(false, "A kernel panic is logged in the BMC, and starts the failover without a grace period."),
        };
    }
}
