namespace AkkaHa.Devices.Linux.Processes;

/// <summary>Keeps children, and so guests, from inheriting this process's protection from the OOM killer.</summary>
internal static class OomScore
{
    private const string OwnFile = "/proc/self/oom_score_adj";

    private static readonly bool _isProtected = HintFile.Read(OwnFile).StartsWith('-');

    /// <summary>A shell command for a child that could fork before <see cref="Reset"/> reaches it.</summary>
    public static string ResetCommand => _isProtected ? $"echo 0 > {OwnFile}; " : "";

    public static void Reset(int processId)
    {
        if (_isProtected)
            Set(processId, "0");
    }

    /// <summary>Makes a process the first that is killed when memory runs out.</summary>
    public static void Sacrifice(int processId) => Set(processId, "1000");

    /// <summary>Exempts a process from the OOM killer, if this one has the privilege.</summary>
    public static void Protect(int processId) => Set(processId, "-1000");

    // It fails if the child has already exited.
    private static void Set(int processId, string score) =>
        BestEffort.Try(() => File.WriteAllText(ProcFs.PathOf(processId, "oom_score_adj"), score));
}
