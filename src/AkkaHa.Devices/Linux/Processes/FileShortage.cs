using System.Net.Sockets;

namespace AkkaHa.Devices.Linux.Processes;

/// <summary>
/// This process or its host has run out of file descriptors. Such a failure says nothing about the target of the call.
/// </summary>
internal static class FileShortage
{
    public static bool IsCauseOf(Exception e) =>
        e is SocketException { SocketErrorCode: SocketError.TooManyOpenSockets }
            or IOException { HResult: LibC.EMFile or LibC.ENFile }
        || (e.InnerException is { } cause && IsCauseOf(cause));
}
