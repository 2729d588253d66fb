namespace AkkaHa.Devices.Host.Hypervisors;

/// <summary>Why automatic protection leaves a guest alone, as a sentence.</summary>
internal sealed record Exemption(string Reason, bool IsInstaller = false)
{
    public static Exemption Installer(string sign) => new($"It looks like an installer: {sign}", IsInstaller: true);
}
