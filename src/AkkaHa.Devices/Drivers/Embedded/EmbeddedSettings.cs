using AkkaHa.Core.Model;
using AkkaHa.Devices.Host.Qemu;

namespace AkkaHa.Devices.Drivers.Embedded;

/// <summary>Settings of the embedded hypervisor, for labs on hosts without QEMU.</summary>
/// <param name="Node">This node. Each guest writes its name to the disk.</param>
/// <param name="RunDirectory">
/// Holds the guests' pidfiles, sockets and logs. Keep it short: a socket path has at most 107 bytes.
/// </param>
/// <param name="Command">Program and leading arguments of a guest: <c>AkkaHa.Lab embedded-guest</c>.</param>
internal sealed record EmbeddedSettings(NodeName Node, string RunDirectory, IReadOnlyList<string> Command)
{
    public QmpTimeouts Timeouts { get; init; } = new();
}
