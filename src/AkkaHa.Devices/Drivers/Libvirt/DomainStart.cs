namespace AkkaHa.Devices.Drivers.Libvirt;

/// <summary>A prepared start.</summary>
/// <param name="Xml">The domain to create.</param>
/// <param name="IsRestore">Whether libvirt restores its managed save image instead, which has its own XML.</param>
internal sealed record DomainStart(string Xml, bool IsRestore = false);
