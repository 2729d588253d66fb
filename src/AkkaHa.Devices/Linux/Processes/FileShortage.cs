using System.Net.Sockets;

namespace AkkaHa.Devices.Processes;

/// <summary>This process, or its host, may open no further files. What fails for that says nothing of whoever was asked.</summary>
internal static class FileShortage
{
    /// <summary>Whether that is why something failed.</summary>
    public static bool IsBehind(Exception e) =>
        e is SocketException { SocketErrorCode: SocketError.TooManyOpenSockets } or IOException { HResult: LibC.EMFile or LibC.ENFile }
        || (e.InnerException is { } cause && IsBehind(cause));
}
