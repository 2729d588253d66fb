using System.Text;

namespace AkkaHa.Devices.Linux.Processes;

/// <summary>A file that helps the next daemon, and without which it still works. Errors are ignored.</summary>
internal static class HintFile
{
    /// <summary>The content; empty if there is none, or it is damaged.</summary>
    public static string Read(string path) =>
        BestEffort.Read(() => File.Exists(path) ? CheckedFile.ReadText(path) : null) ?? "";

    /// <summary>Replaces the content durably, on another thread.</summary>
    public static Task WriteAsync(string path, string text) =>
        TryAsync(() => AtomicFile.Write(path, text, FileStyle.Checked));

    /// <summary>
    /// The same in place, which costs the disk a quarter as much. A power cut during the write loses the content.
    /// </summary>
    public static Task OverwriteAsync(string path, string text) => TryAsync(
        () => AtomicFile.WriteInPlace(path, FileMode.OpenOrCreate, Encoding.UTF8.GetBytes(text), FileStyle.Checked));

    private static async Task TryAsync(Action write)
    {
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        // The journal is on the same disk, and reports its failure.
        BestEffort.Try(write);
    }
}
