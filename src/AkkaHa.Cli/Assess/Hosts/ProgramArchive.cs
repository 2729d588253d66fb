using System.Formats.Tar;
using System.Runtime.CompilerServices;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Cli.Assess.Hosts;

/// <summary>This program as a tar archive, for hosts that do not have it.</summary>
internal static class ProgramArchive
{
    public static ReadOnlyMemory<byte> Create()
    {
        using var bytes = new MemoryStream();
        using (var tar = new TarWriter(bytes, TarEntryFormat.Gnu, leaveOpen: true))
        {
            foreach (var (path, name) in Files())
            {
                // Without links and owners, which mean nothing there.
                using var content = File.OpenRead(path);
                tar.WriteEntry(new GnuTarEntry(TarEntryType.RegularFile, name)
                {
                    DataStream = content,
                    Mode = UnixFileMode.UserRead | UnixFileMode.UserExecute,
                    ModificationTime = DateTimeOffset.UnixEpoch.AddDays(1),
                });
            }
        }

        return bytes.GetBuffer().AsMemory(0, (int)bytes.Length);
    }

    // The native program needs no other file. A build without a C compiler has none, and is copied as a whole.
    private static IEnumerable<(string Path, string Name)> Files() =>
        (RuntimeFeature.IsDynamicCodeSupported ? SelfCommand.Native : Environment.ProcessPath) is { } native
            ? [(native, "akkaha")]
            : from path in Directory.EnumerateFiles(AppContext.BaseDirectory, "*", SearchOption.AllDirectories)
              let name = Path.GetRelativePath(AppContext.BaseDirectory, path)
              where name.Split('/')[0] is not ("lab" or "simulation") && Path.GetExtension(name) != ".pdb"
              select (path, name);
}
