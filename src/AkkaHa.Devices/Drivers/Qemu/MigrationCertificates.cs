using System.Globalization;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Drivers.Qemu;

/// <summary>Temporarily exposes the migration certificates to a QEMU that runs as another user.</summary>
internal sealed class MigrationCertificates : IDisposable
{
    private readonly bool _isCopy;

    private MigrationCertificates(string path, bool isCopy) => (Path, _isCopy) = (path, isCopy);

    public string Path { get; }

    /// <summary>Makes the files of one endpoint, <c>client</c> or <c>server</c>, readable for a process.</summary>
    public static MigrationCertificates For(int process, string directory, string endpoint)
    {
        var ids = File.ReadLines(FormattableString.Invariant($"/proc/{process}/status"))
            .First(line => line.StartsWith("Uid:", StringComparison.Ordinal));
        var user = uint.Parse(ids.Split('\t')[2], CultureInfo.InvariantCulture);
        if (user == LibC.GetEffectiveUserId() || OperatingSystem.IsWindows())
            return new MigrationCertificates(directory, isCopy: false);
        var copy = new MigrationCertificates(Directory.CreateTempSubdirectory("akkaha-tls").FullName, isCopy: true);
        try
        {
            string[] own = [$"{endpoint}-cert.pem", $"{endpoint}-key.pem"];
            foreach (var name in (string[])["ca-cert.pem", "ca-crl.pem", "dh-params.pem", .. own])
            {
                var (from, to) = ($"{directory}/{name}", $"{copy.Path}/{name}");
                if (!File.Exists(from) && !own.Contains(name))
                    continue;
                File.Copy(from, to);
                File.SetUnixFileMode(to, UnixFileMode.UserRead);
                if (LibC.Chown(to, user, LibC.Unchanged) != 0)
                    throw new IOException($"The owner of {to} cannot be changed.");
            }

            // The daemon keeps ownership of the directory, so that QEMU cannot plant links in it.
            var search = UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;
            File.SetUnixFileMode(copy.Path, File.GetUnixFileMode(copy.Path) | search);
            return copy;
        }
        catch
        {
            copy.Dispose();
            throw;
        }
    }

    public void Dispose()
    {
        if (_isCopy)
            Directory.Delete(Path, recursive: true);
    }
}
