using System.Net;
using System.Net.Sockets;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.TestSupport;

namespace AkkaHa.Devices.Tests.Linux.Network;

public sealed class NodeProbeTests
{
    private static readonly NodeName Pve2 = new("pve2");
    private static readonly TimeSpan SilentAfter = TimeSpan.FromSeconds(1);

    [Fact]
    public async Task A_node_answers_while_its_daemon_lives_and_no_longer()
    {
        var (one, other) = (Ports.Free(), Ports.Free());
        await using var probe = Start(Real.Pve1, one, Pve2, "localhost", other);
        Assert.False(probe.Answers(Pve2));
        await using (Start(Pve2, other, Real.Pve1, "127.0.0.1", one))
            await Until(() => probe.Answers(Pve2));
        await Until(() => !probe.Answers(Pve2));
    }

    [Fact]
    public async Task An_answer_that_does_not_match_the_request_is_ignored()
    {
        using var stranger = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        var own = Ports.Free();
        await using var probe = Start(Real.Pve1, own, Pve2, "127.0.0.1", ((IPEndPoint)stranger.Client.LocalEndPoint!).Port);
        using var timeout = new CancellationTokenSource(Real.Patience);
        var question = (await stranger.ReceiveAsync(timeout.Token)).Buffer;
        question[7] = 2;
        var guess = question.ToArray();
        guess[8] ^= 1;
        await stranger.SendAsync(guess, new IPEndPoint(IPAddress.Loopback, own), timeout.Token);
        // A later datagram on the same path shows that the forged answer was processed.
        Assert.False(probe.Answers(Pve2));
        await stranger.SendAsync(question, new IPEndPoint(IPAddress.Loopback, own), timeout.Token);
        await Until(() => probe.Answers(Pve2));
    }

    private static NodeProbe Start(NodeName self, int port, NodeName peer, string host, int peerPort) => NodeProbe.Start(
        new NodeProbeSettings(
            new ProbeAddress("127.0.0.1", port),
            new SortedDictionary<NodeName, ProbeAddress> { [peer] = new ProbeAddress(host, peerPort) },
            TimeSpan.FromMilliseconds(20),
            SilentAfter),
        Real.Time,
        nonce: (ulong)self.GetHashCode() + (ulong)port);

    private static async Task Until(Func<bool> holds)
    {
        var began = Real.Time.GetTimestamp();
        while (!holds())
        {
            Assert.True(Real.Time.GetElapsedTime(began) < Real.Patience, "it did not come to that");
            await Task.Delay(TimeSpan.FromMilliseconds(5), Real.Time);
        }
    }
}
