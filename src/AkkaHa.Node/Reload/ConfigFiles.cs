using System.Collections.Immutable;
using System.Text;
using AkkaHa.Core.State;
using AkkaHa.Node.Hocon;
using AkkaHa.Node.Settings;
using AkkaHa.Protocol.ConfigSync;
using AkkaHa.Protocol.Operator;
using AkkaHa.Protocol.Wire;

namespace AkkaHa.Node.Reload;

/// <summary>Settings, and the text of the shared file that they include; null if they include none.</summary>
internal sealed record LoadedConfig(NodeSettings Settings, string? Shared);

/// <summary>Where a node keeps the shared files, the staged ones, and its revision.</summary>
internal sealed class ConfigFiles(NodeSettings started, IConfigHost host)
{
    public const string SecretPrefix = "secrets/";
    public const string BackupSuffix = ".previous";

    private static readonly string BundleManifest = WireFormat.ManifestOf(new ConfigBundle(default, []));

    private readonly string _staging = Path.Combine(started.DataDirectory, "config-staged");
    private readonly string _revision = Path.Combine(started.DataDirectory, "config-revision");

    private string NodeFile => started.File
        ?? throw new SettingsException($"{started.Node} was not configured from one file. Restart it to change it.");

    public static bool IsSecretName(string name) => name.Split('/') is ["secrets", not ("" or "." or "..")];

    public string PathOf(string name) => Path.Combine(Path.GetDirectoryName(NodeFile)!, name);

    public byte[]? Read(string name) => host.Read(PathOf(name));

    public bool Differs(ConfigFile file) => Read(file.Name)?.SequenceEqual(file.Content) != true;

    /// <summary>Reads the node's settings, optionally as if the shared file had another text.</summary>
    public LoadedConfig Load(string? replacement = null)
    {
        string? shared = null;
        var config = SettingsReader.Parsed(() => HoconConfigurationFactory.FromFile(
            NodeFile, path => path == PathOf(SharedText.FileName) ? shared = replacement ?? Text(path) : Text(path)));
        return new(SettingsReader.Read(config, NodeFile, started.Plugins), shared);

        string? Text(string path) => host.Read(path) is { } bytes ? SourceFile.Decode(bytes) : null;
    }

    /// <summary>The files in the secrets directory that the shared file names, except the node's TLS files.</summary>
    public ImmutableSortedSet<string> SecretsOf(NodeSettings settings) =>
    [
        .. from setting in SettingsDiff.Values(settings)
           where setting.Value.Position.Source == PathOf(SharedText.FileName)
           let path = (setting.Value as HoconText)?.Text
           let name = SecretPrefix + Path.GetFileName(path)
           where path == PathOf(name) && IsSecretName(name)
           where path != settings.Tls?.Certificate && path != settings.Tls?.PasswordFile
           where !setting.Key.EndsWith(".migration.tls", StringComparison.Ordinal)
           select name,
    ];

    /// <summary>The shared text, followed by those of its secrets that exist here.</summary>
    public ImmutableList<ConfigFile> Collect(LoadedConfig config) => config.Shared is null ? [] :
    [
        new(SharedText.FileName, [.. Encoding.UTF8.GetBytes(config.Shared)]),
        .. from name in SecretsOf(config.Settings)
           let content = Read(name)
           where content is not null
           select new ConfigFile(name, [.. content]),
    ];

    public ConfigRevision ReadRevision() => ReadBundle(_revision)?.Revision ?? default;

    public void Stage(ConfigBundle bundle)
    {
        // Detects a read-only directory before the commit.
        foreach (var probe in bundle.Files.Where(Differs).Select(file => PathOf(file.Name + ".probe")))
        {
            host.Write(probe, [0]);
            host.Delete(probe);
        }

        host.Write(StagedPath(bundle.Revision), WireFormat.Write(bundle));
    }

    public ConfigBundle? Staged(ConfigRevision revision) => ReadBundle(StagedPath(revision));

    /// <summary>Writes the text last, so that it never names a secret that is missing.</summary>
    public void Write(ConfigBundle bundle)
    {
        foreach (var file in bundle.Files.Reverse().Where(Differs))
        {
            if (Read(file.Name) is { } previous)
                host.Write(PathOf(file.Name + BackupSuffix), previous);
            host.Write(PathOf(file.Name), [.. file.Content]);
        }
    }

    public void MarkInstalled(ConfigRevision revision)
    {
        host.Write(_revision, WireFormat.Write(new ConfigBundle(revision, [])));
        foreach (var path in host.List(_staging).Where(path => !(ReadBundle(path)?.Revision.Number > revision.Number)))
            host.Delete(path);
    }

    private string StagedPath(ConfigRevision revision) => Path.Combine(_staging, revision.Id.ToString());

    private ConfigBundle? ReadBundle(string path)
    {
        try
        {
            return host.Read(path) is { } bytes ? (ConfigBundle)WireFormat.Read(BundleManifest, bytes) : null;
        }
        // A damaged file counts as missing; the other nodes resend its content.
        catch (Exception e) when (e is IOException or FormatException or ArgumentException)
        {
            return null;
        }
    }
}
