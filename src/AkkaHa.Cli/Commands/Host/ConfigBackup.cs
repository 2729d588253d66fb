using AkkaHa.Cli.Setup;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Node.Credentials;
using AkkaHa.Node.Diagnostics;
using AkkaHa.Node.Hocon;
using AkkaHa.Node.Settings;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Commands.Host;

/// <summary>The files of a node that a backup holds beside the state log.</summary>
internal static class ConfigBackup
{
    private const UnixFileMode Permissions = (UnixFileMode)0x1FF;

    /// <summary>The node's own file comes first.</summary>
    public static List<AttachedFile> Collect(NodeSettings settings, bool withSecrets)
    {
        List<string?> paths = [.. Sources(settings.File!), settings.Tls?.Authority];
        if (withSecrets)
        {
            paths.AddRange([.. SecretFilter.SecretFiles(settings), settings.Tls?.Certificate]);
            if (settings.Tls is { } tls && new TrustedAuthorities(tls.Files, SystemClock.Instance).WithKey is { } authority)
                paths.AddRange([authority.CertificateFile, authority.KeyFile, authority.SharedMarker]);
        }

        return
        [
            .. paths.Where(File.Exists).Select(path => Path.GetFullPath(path!)).Distinct()
                .Select(path => new AttachedFile(path, new FileInfo(path).UnixFileMode, File.ReadAllBytes(path))),
        ];
    }

    /// <summary>Writes the files of a backup to a host that has no configuration. It replaces no file.</summary>
    /// <exception cref="StateException">The backup has no such configuration, or only a part of it.</exception>
    public static async Task<NodeSettings> RestoreAsync(string backup, string nodeFile)
    {
        var files = await StateFile.ReadCopyAsync(backup, copy => Task.FromResult(BackupAttachments.Take(copy)))
            .ConfigureAwait(false);
        if (files is not [var main, ..])
            throw new StateException($"{nodeFile} does not exist, and the backup has no configuration. Copy it here first.");
        if (main.Path != nodeFile)
            throw new StateException($"The backup's configuration is {main.Path}. Add: --config {main.Path}");
        var layout = new SetupFiles(Path.GetDirectoryName(nodeFile)!);
        if (files.Exists(file => Path.GetDirectoryName(file.Path) == layout.Secrets))
            layout.CreateDirectories();
        // The node's own file goes last, so that an interrupted restore is repeated.
        foreach (var file in files.Skip(1).Append(main))
        {
            if (File.Exists(file.Path))
            {
                Console.WriteLine($"kept the existing {file.Path}");
                continue;
            }

            Directory.CreateDirectory(Path.GetDirectoryName(file.Path)!);
            SecretFile.Replace(file.Path, file.Content);
            // Proxmox's /etc/pve refuses any chmod.
            if (!OperatingSystem.IsWindows() && File.GetUnixFileMode(file.Path) != (file.Mode & Permissions))
                File.SetUnixFileMode(file.Path, file.Mode & Permissions);
            Console.WriteLine($"restored {file.Path}");
        }

        try
        {
            return SettingsReader.ReadFile(nodeFile);
        }
        catch (SettingsException e)
        {
            throw new StateException(
                $"{e.Message}\nThe configuration is restored, but not yet the state. A backup has the certificate and "
                + "the passwords only if it was made with --secrets. Put back what is missing, and repeat this command.");
        }
    }

    private static List<string> Sources(string nodeFile)
    {
        List<string> read = [nodeFile];
        HoconConfigurationFactory.FromFile(nodeFile, path =>
        {
            read.Add(path);
            return File.Exists(path) ? SourceFile.Decode(File.ReadAllBytes(path)) : null;
        });
        return read;
    }
}
