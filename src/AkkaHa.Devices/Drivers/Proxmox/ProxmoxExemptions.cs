using AkkaHa.Devices.Host.Hypervisors;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>Recognizes the Proxmox guests that automatic protection leaves alone.</summary>
internal static class ProxmoxExemptions
{
    private const string OptOutTag = "no-ha";

    public static Exemption? Of(IReadOnlyDictionary<string, string> config)
    {
        if (ProxmoxFile.HasTag(config, OptOutTag))
            return new($"It has the tag {OptOutTag}.");

        // The GUI puts the CD after the disk, where it stays without effect once the system is installed.
        var boot = ProxmoxValue.Parse(config.GetValueOrDefault("boot", ""));
        var drives = boot.Option("order") is { } order ? ProxmoxFile.List(order)
            : (boot.Option("legacy") ?? boot.Main).StartsWith('d') ? config.Keys.Where(IsCd)
            : [];
        return drives.TakeWhile(key => IsCd(key) || key.StartsWith("net", StringComparison.Ordinal))
            .FirstOrDefault(HasIso) is { } drive
            ? Exemption.Installer($"it boots from the CD in {drive}. Eject that, or boot from its disk first.")
            : null;

        ProxmoxValue Drive(string key) => ProxmoxValue.Parse(config.GetValueOrDefault(key, ""));
        bool IsCd(string key) => Drive(key).IsCd;
        bool HasIso(string key) => Drive(key).IsIso;
    }
}
