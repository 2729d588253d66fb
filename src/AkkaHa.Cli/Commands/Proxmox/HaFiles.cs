using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Cli.Commands.Proxmox;

/// <summary>A snapshot of ha-manager's configuration for rollback, since its commands are not transactional.</summary>
internal sealed class HaFiles(string directory)
{
    private static readonly string[] Names = ["resources.cfg", "groups.cfg", "rules.cfg"];

    private readonly Dictionary<string, byte[]?> _before =
        Names.Select(name => Path.Combine(directory, name)).ToDictionary(path => path, Read);

    /// <summary>Restores the files that have changed since the snapshot.</summary>
    public void Restore()
    {
        foreach (var (path, content) in _before)
        {
            if (content is null && File.Exists(path))
                File.Delete(path);
            if (content is null || Read(path)?.SequenceEqual(content) == true)
                continue;
            AtomicFile.Write(path, content, FileStyle.Pmxcfs);
        }
    }

    private static byte[]? Read(string path) => File.Exists(path) ? File.ReadAllBytes(path) : null;
}
