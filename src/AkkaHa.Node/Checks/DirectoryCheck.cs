namespace AkkaHa.Node.Checks;

/// <summary>Checks that a node can write to a directory, or create it.</summary>
internal static class DirectoryCheck
{
    /// <summary>The problem, or null. Leaves no file behind.</summary>
    public static string? Problem(string key, string directory)
    {
        var existing = Path.GetFullPath(directory);
        while (!Path.Exists(existing) && Path.GetDirectoryName(existing) is { } above)
            existing = above;
        if (File.Exists(existing))
            return $"{key} is {directory}, but {existing} is a file; expected a directory.";
        try
        {
            using var probe = new FileStream(
                Path.Combine(existing, $".akkaha-check-{Environment.ProcessId}"), FileMode.CreateNew, FileAccess.Write,
                FileShare.None, bufferSize: 1, FileOptions.DeleteOnClose);
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return $"{key} is {directory}, but {existing} is not writable: {e.Message}";
        }
    }
}
