using System.Net.Sockets;
using System.Runtime.Versioning;
using AkkaHa.Devices.Linux.Network;

namespace AkkaHa.Devices.Tests.Linux.Network;

public sealed class LocalSocketTests : IDisposable
{
    private const UnixFileMode OwnerAndGroup = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.GroupWrite;

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    [UnsupportedOSPlatform("windows")]
    public void Only_owner_and_group_can_connect_and_the_kernel_identifies_the_caller()
    {
        using var socket = LocalSocket.Create(_folder["api.sock"], group: null);
        Assert.Equal(OwnerAndGroup, File.GetUnixFileMode(_folder["api.sock"]));
        socket.Socket.Listen();
        using var client = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        client.Connect(new UnixDomainSocketEndPoint(_folder["api.sock"]));
        using var connection = socket.Socket.Accept();
        var peer = PeerUser.Of(connection);
        Assert.Equal(Environment.UserName, peer.Name);
        Assert.True(peer.IsTrusted);
    }

    [Fact]
    public void The_socket_of_a_living_daemon_is_left_to_it_and_that_of_a_dead_one_is_replaced()
    {
        var path = _folder["api.sock"];
        using (LocalSocket.Create(path, group: null))
            Assert.Equal(
                "another daemon on this host is using it",
                Assert.Throws<IOException>(() => LocalSocket.Create(path, group: null)).Message);
        Assert.False(File.Exists(path));

        using (var left = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified))
        {
            left.Bind(new UnixDomainSocketEndPoint(path));
            // A killed process leaves its socket file behind.
            File.Move(path, path + ".left");
        }

        File.Move(path + ".left", path);
        using var again = LocalSocket.Create(path, group: null);
        Assert.True(File.Exists(path));
    }

    [Fact]
    public void A_file_that_is_no_socket_is_not_touched()
    {
        File.WriteAllText(_folder["notes"], "precious");
        Assert.Equal(
            "the path exists and is not a socket",
            Assert.Throws<IOException>(() => LocalSocket.Create(_folder["notes"], group: null)).Message);
        Assert.Equal("precious", File.ReadAllText(_folder["notes"]));
    }

    [Fact]
    public void A_path_that_the_kernel_would_cut_is_refused() =>
        Assert.EndsWith(
            "the limit for a socket is 107",
            Assert.Throws<IOException>(() => LocalSocket.Create("/" + new string('a', 107), group: null)).Message,
            StringComparison.Ordinal);

    [Fact]
    public void A_group_that_does_not_exist_is_named() =>
        Assert.Equal(
            "the group no-such-group does not exist",
            Assert.Throws<IOException>(() => LocalSocket.Create(_folder["api.sock"], "no-such-group")).Message);
}
