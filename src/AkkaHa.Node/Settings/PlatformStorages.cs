using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Node.Hocon;

namespace AkkaHa.Node.Settings;

/// <summary>
/// The storages that a platform such as Proxmox defines, and <c>akkaha.storage</c> does not. The daemon keeps a copy,
/// because it must know the storages of running guests even if it starts while the platform is down.
/// </summary>
internal static class PlatformStorages
{
    /// <summary>The settings with the platform's storages as they were last saved.</summary>
    public static NodeSettings AddTo(NodeSettings settings)
    {
        if (settings.DefaultDriver.Setup is not IClusterPlatform platform)
            return settings;
        var outdated = settings.Storages.Where(storage => storage.Value.IsFollowed).Select(storage => storage.Key);
        var configured = settings.Storages.RemoveRange(outdated);
        var followed = Parse(Saved(settings, platform), settings).ExceptBy(configured.Keys, storage => storage.Key);
        return settings with { Storages = configured.AddRange(followed) };
    }

    /// <summary>Asks the platform, which may block.</summary>
    public static string Read(IClusterPlatform platform) => string.Concat(
        from storage in platform.Storages(Conversions.Quoted)
        select $"akkaha.storage.{Conversions.Quoted(storage.Key)} {{ {storage.Value} }}\n");

    public static void Save(NodeSettings settings, string text)
    {
        if (Stored(settings) != text)
            AtomicFile.Write(FileOf(settings), text, FileStyle.Checked);
    }

    private static string FileOf(NodeSettings settings) =>
        Path.Combine(settings.DataDirectory, "platform-storages.conf");

    private static string Saved(NodeSettings settings, IClusterPlatform platform) =>
        BestEffort.Read(() => Stored(settings) ?? Read(platform)) ?? "";

    private static string? Stored(NodeSettings settings) =>
        File.Exists(FileOf(settings)) ? CheckedFile.ReadText(FileOf(settings)) : null;

    // A storage that AkkaHa cannot use is left out, and its guests report that. It must not stop the daemon.
    private static Dictionary<string, StorageSettings> Parse(string text, NodeSettings settings)
    {
        Dictionary<string, StorageSettings> storages = [];
        foreach (var line in text.Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            try
            {
                var config = SettingsReader.Parsed(() => HoconConfigurationFactory.ParseString(line));
                var file = new SettingsFile(FileOf(settings), config);
                foreach (var (name, section) in file.Root.Child("akkaha").Children("storage"))
                {
                    if (StorageSettingsReader.Followed(name, section, [.. settings.Nodes.Keys]) is { } storage)
                        storages[name] = storage;
                }
            }
            catch (SettingsException)
            {
                // The next line is another storage.
            }
        }

        return storages;
    }
}
