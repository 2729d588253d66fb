using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Fencing.Ipmi;

/// <summary>A BMC that is accessed with <c>ipmitool</c>.</summary>
/// <param name="Name">The name of the device in the configuration.</param>
/// <param name="Host">Address of the BMC.</param>
/// <param name="User">User on the BMC.</param>
/// <param name="PasswordFile">File with the password, mode 0600.</param>
internal sealed record IpmiSettings(string Name, string Host, string User, string PasswordFile) : IFenceSettings
{
    internal const int DefaultPort = 623;

    /// <summary>Allows for slow BMCs. For a dead one, ipmitool's own timeout expires much sooner.</summary>
    public static FenceTiming DefaultTiming { get; } = new() { CallTimeout = TimeSpan.FromSeconds(20) };

    /// <summary>UDP port.</summary>
    public int Port { get; init; } = DefaultPort;

    /// <summary>ipmitool's interface: <c>lanplus</c> (IPMI 2.0) or <c>lan</c>.</summary>
    public string Interface { get; init; } = "lanplus";

    /// <summary>Cipher suite. Null lets ipmitool negotiate it, which takes ten seconds with some BMCs.</summary>
    public int? Cipher { get; init; } = 3;

    /// <summary>Whether the other one of the suites 3 and 17 is tried when the BMC refuses a session.</summary>
    public bool DetectsCipher { get; init; }

    /// <summary>Privilege level of the session; <c>OPERATOR</c> may switch power, too.</summary>
    public string Privilege { get; init; } = "ADMINISTRATOR";

    /// <summary>Seconds between two packets of one call (<c>-N</c>).</summary>
    public int PacketSeconds { get; init; } = 1;

    /// <summary>How often each packet is sent (<c>-R</c>). With 1, a single lost packet would fail the call.</summary>
    public int PacketRetries { get; init; } = 2;

    /// <summary>The UUID that the BMC reports; null if the host's kernel reports the same one.</summary>
    public SystemUuid? Uuid { get; init; }

    /// <summary>The timeouts.</summary>
    public FenceTiming Timing { get; init; } = DefaultTiming;

    /// <summary>The program.</summary>
    public string Program { get; init; } = "ipmitool";

    internal static FenceDeviceType DeviceType { get; } = new(
        "ipmi", Read,
        "host", "port", "user", "password-file", "cipher", "interface", "privilege", "packet-retries", "uuid");

    bool IFenceSettings.HasBmcLogin => true;

    IFenceDevice IFenceSettings.Create(FenceHost host) =>
        new IpmiDevice(this, host.Tools, host.Time, new(Path.Combine(host.RunDirectory, "ipmitool")));

    FenceAddress IFenceSettings.AddressOf(NodeName node) => FenceAddress.At(node, Name, Host, Port);

    private static IpmiSettings Read(DeviceEntry entry)
    {
        var section = entry.Section;
        var (host, port) = entry.Address(DefaultPort);
        var detectsCipher = !section.Has("cipher") || section.Text("cipher") == "auto";
        return new(entry.Name, host, section.Text("user"), section.Text("password-file"))
        {
            Port = port,
            Cipher = detectsCipher ? 3 : section.Number("cipher", 0, 17),
            DetectsCipher = detectsCipher,
            Interface = section.Has("interface") ? section.Choice("interface", "lanplus", "lan") : "lanplus",
            Privilege = section.Has("privilege")
                ? section.Choice("privilege", "ADMINISTRATOR", "OPERATOR")
                : "ADMINISTRATOR",
            PacketRetries = section.Has("packet-retries") ? section.Number("packet-retries", 2, 20) : 2,
            Uuid = entry.Uuid(),
            Timing = entry.Timing(IpmiSettings.DefaultTiming),
        };
    }
}
