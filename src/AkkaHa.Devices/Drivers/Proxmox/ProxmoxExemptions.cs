namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>Recognizes the Proxmox guests that automatic protection leaves alone.</summary>
internal static class ProxmoxExemptions
{
    private const string OptOutTag = "no-ha";

    public static string? Of(IReadOnlyDictionary<string, string> config)
    {
        if (ProxmoxFile.List(config.GetValueOrDefault("tags", ""))
            .Contains(OptOutTag, StringComparer.OrdinalIgnoreCase))
            return $"It has the tag {OptOutTag}.";

        // Without an explicit order, every CD drive can boot.
        var order = ProxmoxValue.Parse(config.GetValueOrDefault("boot", "")).Option("order");
        var bootable = order is null ? config.Keys : ProxmoxFile.List(order);
        return bootable.FirstOrDefault(
            key => HasIso(ProxmoxValue.Parse(config.GetValueOrDefault(key, "")))) is { } drive
            ? $"It looks like an installer: it can boot from the CD in {drive}. Eject that."
            : null;
    }

    private static bool HasIso(ProxmoxValue drive) =>
        drive.Option("media") == "cdrom"
            && (drive.Option("file") ?? drive.Main).Contains(":iso/", StringComparison.Ordinal);
}
