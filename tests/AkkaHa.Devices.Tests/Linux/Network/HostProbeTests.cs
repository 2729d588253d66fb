using System.Globalization;
using System.Net;
using System.Net.Sockets;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Lab.Machines;

namespace AkkaHa.Devices.Tests.Linux.Network;

public sealed class HostProbeTests : IAsyncLifetime
{
    private const int Port = 4400;
    private static readonly NodeName _node = new("pve1");
    private static readonly TimeSpan _short = TimeSpan.FromMilliseconds(300);
    private readonly LabNetwork _network = new(string.Create(CultureInfo.InvariantCulture, $"hp{Environment.ProcessId % 1_000_000}"), "10.124", 2, Real.Tools);

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _network.RemoveAsync();

    [NamespacesFact]
    public async Task A_host_without_a_daemon_answers_at_either_address_until_its_cable_is_pulled()
    {
        await _network.CreateAsync();
        await _network.PlugAsync(1);
        var (plugged, nobody) = (_network.Address(LabLink.Cluster, 1), _network.Address(LabLink.Cluster, 2));

        Assert.True(await Probe(Port, plugged).AnswersAsync(_node, Real.Patience));
        Assert.Equal(HostReply.Reset, await Probe(Port, nobody, plugged).ProbeAsync(_node, Real.Patience));
        Assert.False(await Probe(Port, nobody).AnswersAsync(_node, _short));

        await _network.SetCarrierAsync(LabLink.Cluster, 1, up: false);
        Assert.False(await Probe(Port, plugged).AnswersAsync(_node, _short));
    }

    [NamespacesFact]
    public async Task A_local_address_gives_no_evidence_about_another_node()
    {
        await _network.CreateAsync();

        Assert.False(await Probe(Port, _network.Address(LabLink.Cluster, LabNetwork.Observer)).AnswersAsync(_node, Real.Patience));
    }

    [Theory]
    [InlineData("127.0.0.1")]
    [InlineData("localhost")]
    public async Task The_loopback_address_gives_no_evidence_about_another_node(string host)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();

        Assert.False(await Probe(((IPEndPoint)listener.LocalEndpoint).Port, host).AnswersAsync(_node, Real.Patience));
    }

    private static HostProbe Probe(int port, params string[] hosts) => new(hosts.ToLookup(_ => _node, host => new ProbeAddress(host, port)), Real.Time);
}
