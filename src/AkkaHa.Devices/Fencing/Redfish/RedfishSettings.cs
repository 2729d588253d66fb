using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Fencing.Redfish;

/// <summary>A BMC that is accessed over Redfish.</summary>
internal sealed record RedfishSettings(string Name, string Host, string User, string PasswordFile) : IFenceSettings
{
    public const int DefaultPort = 443;

    private static readonly FenceTiming DefaultTiming = new()
    {
        CallTimeout = TimeSpan.FromSeconds(15),
        Deadline = TimeSpan.FromSeconds(30),
    };

    public static FenceDeviceType DeviceType { get; } =
        new("redfish", Read, "host", "port", "user", "password-file", "fingerprint", "uuid");

    public int Port { get; init; } = DefaultPort;

    /// <summary>The pinned certificate; null to validate it with the system's authorities.</summary>
    public Fingerprint? Fingerprint { get; init; }

    /// <summary>The system's UUID; null if the host's kernel reports the same one.</summary>
    public SystemUuid? Uuid { get; init; }

    public FenceTiming Timing { get; init; } = DefaultTiming;

    public bool HasBmcLogin => true;

    public Uri Origin => new UriBuilder(Uri.UriSchemeHttps, Host, Port).Uri;

    public static bool IsAddress(string host, int port) =>
        Uri.CheckHostName(host) != UriHostNameType.Unknown && port is > 0 and <= ushort.MaxValue;

    public IFenceDevice Create(FenceHost host) => new RedfishDevice(this, host.Time);

    // The systems of one enclosure share its address.
    public FenceAddress AddressOf(NodeName node) => FenceAddress.At(node, Name, Host, Port, $"{Uuid}");

    private static RedfishSettings Read(DeviceEntry entry)
    {
        var section = entry.Section;
        var (host, port) = entry.Address(DefaultPort);
        if (!IsAddress(host, port))
            throw section.Wrong("host", $"is '{section.Text("host")}'; expected a host name or an IP address");
        return new(entry.Name, host, section.Text("user"), section.Text("password-file"))
        {
            Port = port,
            Fingerprint = section.Has("fingerprint")
                ? Fingerprint.Parse(section.Text("fingerprint")) ?? throw section.Wrong(
                    "fingerprint", "is not a SHA-256 fingerprint; remove it, and 'akkaha fence test' shows the BMC's")
                : null,
            Uuid = entry.Uuid(),
            Timing = entry.Timing(DefaultTiming),
        };
    }
}
