namespace AkkaHa.Devices.Linux.Processes;

/// <summary>A file that helps the next daemon, and without which it still works. Errors are ignored.</summary>
internal static class HintFile
{
    /// <summary>The content; empty if there is none.</summary>
    public static string Read(string path)
    {
        try
        {
            return File.Exists(path) ? File.ReadAllText(path) : "";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }

    /// <summary>Replaces the content durably, on another thread.</summary>
    public static async Task WriteAsync(string path, string text)
    {
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        try
        {
            DurableFile.Replace(path, text);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The journal is on the same disk, and reports its failure.
        }
    }
}
