using System.Net;
using System.Net.Sockets;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Devices.Storage.Ceph;

namespace AkkaHa.Devices.Tests.Storage;

[Requires("root")]
public sealed class DeadMonitorTests
{
    [Theory]
    [InlineData("127.0.0.1")]
    [InlineData("::1")]
    public async Task Only_the_connections_to_a_dead_monitor_are_reset(string address)
    {
        using var folder = new TempFolder();
        using var dead = new TcpListener(IPAddress.Parse(address), 0);
        using var living = new TcpListener(IPAddress.Parse(address), 0);
        using var toDead = await ConnectAsync(dead);
        using var toLiving = await ConnectAsync(living);
        var monitor = new CephIdentity("vms", CephRole.Monitor, "a") { Endpoints = $"unreadable {dead.LocalEndpoint}" };

        await new CephHost([], new CephScanner(folder["ceph"]), Real.Time).AbandonAsync(monitor, callsElection: false);

        Assert.Throws<SocketException>(() => toDead.Send([1]));
        Assert.Equal(1, toLiving.Send([1]));
    }

    private static async Task<Socket> ConnectAsync(TcpListener server)
    {
        server.Start();
        var client = new Socket(server.LocalEndpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        await client.ConnectAsync(server.LocalEndpoint);
        return client;
    }
}
