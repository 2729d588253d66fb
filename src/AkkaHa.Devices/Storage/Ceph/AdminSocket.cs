using System.Buffers.Binary;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace AkkaHa.Devices.Storage.Ceph;

/// <summary>The admin socket of a Ceph program on this host. It needs neither a key nor a quorum.</summary>
/// <param name="Path">The socket.</param>
/// <param name="Type">The program's type: mon, osd, mds or client.</param>
/// <param name="Id">Its ID.</param>
internal sealed record AdminSocket(string Path, string Type, string Id)
{
    public const string DefaultDirectory = "/run/ceph";

    private const int MaxReplyBytes = 1 << 20;
    private const int TimeoutMs = 2000;

    /// <summary>The sockets, which are named CLUSTER-TYPE.ID.asok. cephadm puts them into a subdirectory.</summary>
    public static List<AdminSocket> In(string directory)
    {
        var options = new EnumerationOptions { RecurseSubdirectories = true, MaxRecursionDepth = 1 };
        return
        [
            .. from path in Directory.Exists(directory) ? Directory.EnumerateFiles(directory, "*.asok", options) : []
               let name = System.IO.Path.GetFileNameWithoutExtension(path).Split('.', 2)
               where name.Length == 2
               orderby path
               select new AdminSocket(path, name[0].Split('-')[^1], name[1]),
        ];
    }

    /// <summary>A command's output; null if the program is gone or hangs. It blocks.</summary>
    public string? Run(string prefix)
    {
        try
        {
            using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            (socket.SendTimeout, socket.ReceiveTimeout) = (TimeoutMs, TimeoutMs);
            socket.Connect(new UnixDomainSocketEndPoint(Path));
            using var stream = new NetworkStream(socket);
            stream.Write(Encoding.UTF8.GetBytes(new JsonObject { ["prefix"] = prefix }.ToJsonString() + "\0"));
            var header = new byte[sizeof(uint)];
            stream.ReadExactly(header);
            var reply = new byte[Math.Min(BinaryPrimitives.ReadUInt32BigEndian(header), MaxReplyBytes)];
            stream.ReadExactly(reply);
            return Encoding.UTF8.GetString(reply);
        }
        catch (Exception e) when (e is SocketException or IOException or ArgumentOutOfRangeException)
        {
            return null;
        }
    }

    /// <summary>A command's output; null if it is not a JSON object.</summary>
    public JsonObject? Query(string prefix)
    {
        try
        {
            return Run(prefix) is { } output ? JsonNode.Parse(output) as JsonObject : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
