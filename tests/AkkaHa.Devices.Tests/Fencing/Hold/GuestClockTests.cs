using System.Net.Sockets;
using System.Text.Json.Nodes;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory.Qmp;

namespace AkkaHa.Devices.Tests.Fencing.Hold;

/// <summary>The agent is imitated, because a real one would set this host's clock.</summary>
public sealed class GuestClockTests
{
    [Fact]
    public async Task The_agent_gets_the_time_at_which_it_answers_in_nanoseconds()
    {
        using var folder = new TempFolder();
        using var listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        listener.Bind(new UnixDomainSocketEndPoint(folder["qga"]));
        listener.Listen();

        var setting = GuestAgent.SetTimeAsync(folder["qga"], Real.Patience, Real.Time);
        await using var stream = new NetworkStream(await listener.AcceptAsync(), ownsSocket: true);
        using var reader = new StreamReader(stream);
        await using var writer = new StreamWriter(stream) { AutoFlush = true };
        var sync = JsonNode.Parse((await reader.ReadLineAsync())!)!["arguments"]!["id"];
        var answeredAt = Real.Time.GetUtcNow();
        await writer.WriteLineAsync($$"""{"return": {{sync}}}""");
        var request = JsonNode.Parse((await reader.ReadLineAsync())!)!;
        await writer.WriteLineAsync("""{"return": {}}""");

        Assert.Equal("guest-set-time", (string?)request["execute"]);
        var sent = DateTimeOffset.UnixEpoch.AddTicks((long)request["arguments"]!["time"]! / TimeSpan.NanosecondsPerTick);
        Assert.InRange(sent, answeredAt, Real.Time.GetUtcNow());
        Assert.Equal(AgentAnswer.Answers, await setting);
    }
}
