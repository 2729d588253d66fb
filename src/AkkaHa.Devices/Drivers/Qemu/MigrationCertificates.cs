using System.Globalization;
using System.Text;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Linux.Security;

namespace AkkaHa.Devices.Drivers.Qemu;

/// <summary>A temporary directory from which a QEMU, which may run as another user, loads its certificates.</summary>
internal sealed class MigrationCertificates : IDisposable
{
    private MigrationCertificates()
    {
    }

    public string Path { get; } = Directory.CreateTempSubdirectory("akkaha-tls").FullName;

    /// <summary>The administrator's files for one endpoint, <c>client</c> or <c>server</c>.</summary>
    public static Dictionary<string, string> Read(string directory, string endpoint)
    {
        string[] own = [$"{endpoint}-cert.pem", $"{endpoint}-key.pem"];
        string[] common = ["ca-cert.pem", "ca-crl.pem", "dh-params.pem"];
        return common.Where(name => File.Exists($"{directory}/{name}")).Concat(own)
            .ToDictionary(name => name, name => File.ReadAllText($"{directory}/{name}"));
    }

    /// <summary>Makes the files readable for the user of a process, and for nobody else.</summary>
    public static MigrationCertificates For(int process, Dictionary<string, string> files)
    {
        var ids = File.ReadLines(FormattableString.Invariant($"/proc/{process}/status"))
            .First(line => line.StartsWith("Uid:", StringComparison.Ordinal));
        var user = uint.Parse(ids.Split('\t')[2], CultureInfo.InvariantCulture);
        var copy = new MigrationCertificates();
        try
        {
            foreach (var (name, content) in files)
            {
                var file = $"{copy.Path}/{name}";
                SecretFile.Write(file, Encoding.UTF8.GetBytes(content));
                if (user != LibC.GetEffectiveUserId() && LibC.Chown(file, user, LibC.Unchanged) != 0)
                    throw new IOException($"The owner of {file} cannot be changed.");
            }

            // The daemon keeps ownership of the directory, so that QEMU cannot plant links in it.
            var search = UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;
            if (!OperatingSystem.IsWindows())
                File.SetUnixFileMode(copy.Path, File.GetUnixFileMode(copy.Path) | search);
            return copy;
        }
        catch
        {
            copy.Dispose();
            throw;
        }
    }

    public void Dispose() => Directory.Delete(Path, recursive: true);
}
