using System.Net;
using System.Net.Sockets;
using AkkaHa.Devices.Fencing.Hold;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Tests.Fencing.Hold;

/// <summary>The real nftables, with rules for one connection on the loopback interface.</summary>
[Requires("root", "nft")]
public sealed class StorageFilterTests : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly Socket _client = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly Socket _server;
    private readonly string _name;
    private readonly StorageFilter _filter;

    public StorageFilterTests()
    {
        _listener.Start();
        _client.Connect(_listener.LocalEndpoint);
        _server = _listener.AcceptSocket();
        var port = ((IPEndPoint)_listener.LocalEndpoint).Port;
        _name = $"test{port}";
        var connections = ProcessSockets.OutgoingConnections(Environment.ProcessId).Where(each => each.RemotePort == port);
        _filter = new StorageFilter(_name, [], [Assert.Single(connections)]);
    }

    public void Dispose()
    {
        _filter.Dispose();
        using (var nftables = new Nftables())
            nftables.Run($"add table inet akkaha-hold-{_name}\ndelete table inet akkaha-hold-{_name}");
        Array.ForEach<IDisposable>([_client, _server, _listener], each => each.Dispose());
    }

    [Fact]
    public async Task A_write_arrives_only_after_the_filter_is_lifted()
    {
        Assert.Null(StorageFilter.Problem());
        _filter.Install();

        await AssertDropsAsync();
        _filter.Lift();

        using var patience = new CancellationTokenSource(Real.Patience);
        Assert.Equal(1, await _server.ReceiveAsync(new byte[1], patience.Token));
        Assert.False(StorageFilter.IsLeftOver(_name));
    }

    [Fact]
    public async Task A_firewall_cannot_remove_the_rules_and_the_table_that_it_removes_is_restored()
    {
        _filter.Install();

        await Real.RunAsync("nft", $"delete table inet akkaha-hold-{_name}");
        var owned = await Real.Tools.RunAsync(
            new ToolCommand("nft", [$"delete table inet akkaha-hold-{_name}-owned"], Real.Patience));

        Assert.False(owned.Succeeded);
        await AssertDropsAsync();
        _filter.Verify();
        Assert.True(StorageFilter.IsLeftOver(_name));
    }

    [Fact]
    public async Task The_rules_outlast_their_owner()
    {
        _filter.Install();

        _filter.Dispose();

        await AssertDropsAsync();
    }

    [Fact]
    public void Rules_that_cannot_be_installed_are_an_error()
    {
        _filter.Install();
        using var second = new StorageFilter(_name, [new NfsServer(IPAddress.Parse("127.9.9.9"), 9)], []);

        Assert.Throws<IOException>(second.Install);
    }

    // The loopback interface keeps the order, so the write is lost if a later one on another connection has arrived.
    private async Task AssertDropsAsync()
    {
        await _client.SendAsync(new byte[1]);
        using var later = new TcpClient();
        await later.ConnectAsync((IPEndPoint)_listener.LocalEndpoint);
        Assert.Equal(0, _server.Available);
    }
}
