using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Host;

/// <summary>Tells the processes of one machine from those of another, where several machines of a lab share a table of processes.</summary>
internal static class MachineMark
{
    /// <summary>Set in the environment of every process of such a machine, to the machine's folder; unset on a host of its own.</summary>
    public const string Variable = "AKKAHA_MACHINE";

    /// <summary>Whether a process belongs to another machine than this one.</summary>
    internal static bool IsOfAnother(int pid) => ProcessStat.VariableOf(pid, Variable) is { } machine && machine != Environment.GetEnvironmentVariable(Variable);
}
