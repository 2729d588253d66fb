using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing.Redfish;

namespace AkkaHa.Devices.Fencing.Plugs;

/// <summary>The firmware of a smart plug.</summary>
internal enum PlugKind
{
    Shelly,
    Tasmota,
}

/// <summary>One relay of a smart plug, which is switched over its local HTTP API.</summary>
internal sealed record PlugSettings(string Name, PlugKind Kind, string Host, string PasswordFile) : IFenceSettings
{
    private const int DefaultPort = 80;
    private const int SecurePort = 443;
    private const int LastRelay = 32;

    private static readonly string[] Keys = ["host", "port", "user", "password-file", "relay"];

    public static FenceDeviceType Shelly { get; } =
        new("shelly", entry => Read(entry, PlugKind.Shelly), [.. Keys, "fingerprint"]);

    public static FenceDeviceType Tasmota { get; } = new("tasmota", entry => Read(entry, PlugKind.Tasmota), Keys);

    public int Port { get; init; } = DefaultPort;

    /// <summary>Only the first generation of Shelly allows another.</summary>
    public string User { get; init; } = "admin";

    /// <summary>The number that the plug's own API gives it.</summary>
    public int Relay { get; init; } = FirstRelay(Kind);

    public FenceTiming Timing { get; init; } = new();

    /// <summary>The pinned certificate, with which only HTTPS is used; null to accept any, and plain HTTP.</summary>
    public Fingerprint? Fingerprint { get; init; }

    public Uri Origin => new UriBuilder(IsSecure ? Uri.UriSchemeHttps : Uri.UriSchemeHttp, Host, Port).Uri;

    private bool IsSecure => Fingerprint is not null || Port == SecurePort;

    public IFenceDevice Create(FenceHost host) => new PlugDevice(this, host.Time);

    public FenceAddress AddressOf(NodeName node) =>
        FenceAddress.At(node, Name, Host, Port, FormattableString.Invariant($"{Relay}"));

    private static int FirstRelay(PlugKind kind) => kind == PlugKind.Shelly ? 0 : 1;

    private static PlugSettings Read(DeviceEntry entry, PlugKind kind)
    {
        var section = entry.Section;
        var (host, port) = entry.Address(section.Has("fingerprint") ? SecurePort : DefaultPort);
        if (Uri.CheckHostName(host) == UriHostNameType.Unknown || port is < 1 or > ushort.MaxValue)
            throw section.Wrong("host", $"is '{section.Text("host")}'; expected a host name or an IP address");
        var plug = new PlugSettings(entry.Name, kind, host, section.Text("password-file"));
        return plug with
        {
            Port = port,
            User = section.Has("user") ? section.Text("user") : plug.User,
            // Tasmota's relay 0 stands for all of them.
            Relay = section.Has("relay") ? section.Number("relay", FirstRelay(kind), LastRelay) : plug.Relay,
            Fingerprint = section.Has("fingerprint")
                ? Fingerprint.Parse(section.Text("fingerprint"))
                    ?? throw section.Wrong("fingerprint", "is not a SHA-256 fingerprint; copy it from a browser")
                : null,
            Timing = entry.Timing(plug.Timing),
        };
    }
}
