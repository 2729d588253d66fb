using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Checks;

/// <summary>Checks that the API can listen. A node keeps running without it, so a failure is easy to miss.</summary>
internal static class ApiCheck
{
    public static IEnumerable<string> Problems(NodeSettings settings)
    {
        var api = settings.Api;
        var isRunning = DaemonLock.IsHeld(settings.DataDirectory);
        if (api.Socket is { } socket)
        {
            if (LocalSocket.Problem(socket, api.Group) is { } problem)
                yield return $"akkaha.api.socket is {socket}, which cannot be used: {problem}.";
            else if (DirectoryCheck.Problem(
                "The directory of akkaha.api.socket", Path.GetDirectoryName(socket)!) is { } directoryProblem)
                yield return directoryProblem;
            else if (!isRunning && LocalSocket.Refusal(socket) is null)
                yield return $"akkaha.api.socket is {socket}, which another daemon is using. "
                    + "Give each node on this host its own socket.";
        }

        if (api.Listen is { } listen && !AddressCheck.CanListen(listen.Address, 0))
            yield return $"akkaha.api.listen is {listen}, which is not an address of this host. "
                + "Use a local address, or 0.0.0.0 for all addresses ([::] with IPv6).";
        else if (api.Listen is { } taken && !isRunning && !AddressCheck.CanListen(taken.Address, taken.Port))
            yield return $"akkaha.api.listen is {taken}, but the port is in use or this user may not bind it. "
                + "Stop the program that uses it, or choose another port.";
    }
}
