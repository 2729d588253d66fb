using AkkaHa.Devices.Linux.Network;

namespace AkkaHa.Devices.Host.Migration;

/// <summary>Where a destination receives a guest's memory, in QEMU's syntax: <c>tcp:HOST:PORT</c>.</summary>
internal static class ListenAddress
{
    /// <summary>Any free port at an address of this host.</summary>
    public static string Of(string host) => $"tcp:{HostText.WithPort(host, 0)}";

    /// <summary>The host; an IPv6 address is in brackets.</summary>
    public static string HostOf(string listen) =>
        listen[(listen.IndexOf(':', StringComparison.Ordinal) + 1)..listen.LastIndexOf(':')];
}
