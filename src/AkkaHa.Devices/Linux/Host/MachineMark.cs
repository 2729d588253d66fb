using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Linux.Host;

/// <summary>Distinguishes the processes of lab machines that share a process table.</summary>
internal static class MachineMark
{
    /// <summary>Set to the machine's directory in each of its processes; unset on a real host.</summary>
    public const string Variable = "AKKAHA_MACHINE";

    internal static bool IsOfAnother(int pid) =>
        KnownQemus.VariableOf(pid, Variable) is { } machine
        && machine != Environment.GetEnvironmentVariable(Variable);
}
