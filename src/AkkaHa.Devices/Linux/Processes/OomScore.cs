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
        try
        {
            if (_isProtected)
                File.WriteAllText(FormattableString.Invariant($"/proc/{processId}/oom_score_adj"), "0");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The child has already exited.
        }
    }
}
