using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Linux.Host;

/// <summary>What this host's kernel does when it panics.</summary>
/// <param name="IsLogged">Whether its IPMI driver writes a record to the BMC's event log.</param>
/// <param name="HasCrashKernel">Whether it starts a crash kernel.</param>
/// <param name="LogsBeforeCrashKernel">Whether the record is written even then.</param>
internal sealed record KernelPanic(bool IsLogged, bool HasCrashKernel, bool LogsBeforeCrashKernel)
{
    public const string ActionFile = "/sys/module/ipmi_msghandler/parameters/panic_op";

    public static bool IsCrashKernelLoaded => HintFile.Read("/sys/kernel/kexec_crash_loaded").Trim() == "1";

    public static KernelPanic OfThisHost() => new(
        HintFile.Read(ActionFile).Trim() is "event" or "string",
        IsCrashKernelLoaded,
        HintFile.Read("/sys/module/kernel/parameters/crash_kexec_post_notifiers").Trim() == "Y");
}
