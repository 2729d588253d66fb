using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>Keeps a file of the start guard as it should be.</summary>
internal static class HookFile
{
    private const UnixFileMode Executable = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private static readonly Lock _writing = new();

    /// <summary>Returns whether the content had to be written.</summary>
    public static bool Write(string path, string text, bool isExecutable = false)
    {
        lock (_writing)
        {
            var differs = !File.Exists(path) || File.ReadAllText(path) != text;
            if (differs)
            {
                Directory.CreateDirectory(Path.GetDirectoryName(path)!);
                // A start may run it at any moment, so it must not appear without its mode.
                AtomicFile.Write(path, text, FileStyle.Durable with { Mode = isExecutable ? Executable : null });
            }

            if (isExecutable && !OperatingSystem.IsWindows() && File.GetUnixFileMode(path) != Executable)
                File.SetUnixFileMode(path, Executable);
            return differs;
        }
    }
}
