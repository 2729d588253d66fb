using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Host.Health;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory.Qmp;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;
using AkkaHa.TestSupport;

namespace AkkaHa.Devices.Tests.Host.Health;

public sealed class GuestCheckerTests : IDisposable
{
    private static readonly ResourceId Id = ResourceId.Vm(101);

    private readonly TempFolder _folder = new();
    private readonly GuestChecker _checker;

    public GuestCheckerTests() => _checker = new GuestChecker(
        null,
        new Dictionary<string, IReadOnlyList<string>>
        {
            ["good"] = ["sh", "-c", "test \"$0\" = vm:101"],
            ["bad"] = ["sh", "-c", "echo the database is gone >&2; exit 7"],
            ["slow"] = ["sleep", "60"],
            ["gone"] = ["no-such-program-here"],
        },
        Real.Tools,
        Real.Time);

    public void Dispose()
    {
        _checker.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task An_open_port_is_healthy_and_a_closed_one_reports_the_reason()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var target = listener.LocalEndpoint.ToString()!;
        Assert.Equal(CheckVerdict.Passed, (await AskAsync(HealthKind.Tcp, target)).Verdict);
        listener.Stop();

        var refused = await AskAsync(HealthKind.Tcp, target);

        Assert.Equal(CheckVerdict.Failed, refused.Verdict);
        Assert.Contains($"{target} is not responding: ", refused.Detail);
    }

    [Theory]
    [InlineData("200 OK", CheckVerdict.Passed)]
    [InlineData("302 Found\r\nLocation: http://192.0.2.1/", CheckVerdict.Passed)]
    [InlineData("503 Service Unavailable", CheckVerdict.Failed)]
    internal async Task An_HTTP_status_below_400_is_healthy(string status, CheckVerdict expected)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var serving = ServeAsync(listener, $"HTTP/1.1 {status}\r\nContent-Length: 0\r\nConnection: close\r\n\r\n");

        var outcome = await AskAsync(HealthKind.Http, $"http://{listener.LocalEndpoint}/health");

        Assert.True(outcome.Verdict == expected, outcome.Detail);
        await serving;
    }

    [Fact]
    public async Task An_untrusted_certificate_does_not_mark_a_guest_as_hung()
    {
        using var key = ECDsa.Create();
        using var certificate = new CertificateRequest("CN=web01", key, HashAlgorithmName.SHA256).CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(100));
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var asking = AskAsync(HealthKind.Http, $"https://{listener.LocalEndpoint}/health");
        using var client = await listener.AcceptTcpClientAsync();
        await using var tls = new SslStream(client.GetStream());
        await tls.AuthenticateAsServerAsync(certificate).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);

        var outcome = await asking;

        Assert.Equal(CheckVerdict.Impossible, outcome.Verdict);
        Assert.Contains("The remote certificate is invalid", outcome.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_URL_in_the_certificate_of_a_guest_is_not_requested()
    {
        using var certificate = new CertificateWithIssuerUrl();

        await certificate.PresentToAsync(url => AskAsync(HealthKind.Http, $"{url}"));

        Assert.False(certificate.WasUrlRequested);
    }

    [Theory]
    [InlineData(HealthKind.Tcp, "web01.invalid:22")]
    [InlineData(HealthKind.Http, "http://web01.invalid/health")]
    public async Task An_unresolvable_name_is_inconclusive(HealthKind kind, string target)
    {
        var outcome = await _checker.CheckAsync(Id, new HealthCheck(kind, target) { Timeout = TimeSpan.FromSeconds(1) });

        Assert.True(outcome.Verdict == CheckVerdict.Postponed, outcome.Detail);
        Assert.Contains("cannot resolve web01.invalid", outcome.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_server_that_accepts_but_never_replies_times_out()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();

        var outcome = await _checker.CheckAsync(Id, new HealthCheck(HealthKind.Http, $"http://{listener.LocalEndpoint}/") { Timeout = TimeSpan.FromMilliseconds(300) });

        Assert.Equal(CheckVerdict.Failed, outcome.Verdict);
        Assert.Contains("did not respond within 0.3 s", outcome.Detail);
    }

    [Fact]
    public async Task Guests_that_fall_silent_together_are_not_reset()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var (other, check) = (ResourceId.Vm(102), new HealthCheck(HealthKind.Http, $"http://{listener.LocalEndpoint}/") { Timeout = TimeSpan.FromMilliseconds(300) });
        foreach (var guest in new[] { Id, other })
            Assert.Equal(CheckVerdict.Passed, (await AskAsync(HealthKind.Tcp, listener.LocalEndpoint.ToString()!, guest)).Verdict);

        Assert.Equal(CheckVerdict.Failed, (await _checker.CheckAsync(Id, check)).Verdict);
        Assert.Equal(CheckVerdict.Postponed, (await _checker.CheckAsync(other, check)).Verdict);
        Assert.Equal(CheckVerdict.Postponed, (await _checker.CheckAsync(Id, check)).Verdict);
    }

    [Fact]
    public async Task The_exit_code_of_a_command_decides_and_a_missing_command_is_inconclusive()
    {
        Assert.Equal(CheckVerdict.Passed, (await AskAsync(HealthKind.Command, "good")).Verdict);
        var bad = await AskAsync(HealthKind.Command, "bad");
        Assert.Equal((CheckVerdict.Failed, true), (bad.Verdict, bad.Detail.Contains("the database is gone", StringComparison.Ordinal)));
        Assert.Equal(CheckVerdict.Failed, (await _checker.CheckAsync(Id, new HealthCheck(HealthKind.Command, "slow") { Timeout = TimeSpan.FromMilliseconds(300) })).Verdict);
        Assert.Equal(CheckVerdict.Impossible, (await AskAsync(HealthKind.Command, "gone")).Verdict);
        Assert.Equal(CheckVerdict.Impossible, (await AskAsync(HealthKind.Command, "unheard-of")).Verdict);
        Assert.Equal(CheckVerdict.Impossible, (await AskAsync(HealthKind.GuestAgent, "")).Verdict);
    }

    [Fact]
    [Requires("qemu-ga")]
    public async Task A_real_guest_agent_answers_and_silence_is_distinguished_from_absence()
    {
        var socket = _folder["vm-101.qga"];
        Assert.Equal(AgentAnswer.NoChannel, await PingAsync(socket, Real.Patience));
        var agent = ToolPath.Require("qemu-ga");
        var running = Real.Tools.RunAsync(new ToolCommand(agent, ["-m", "unix-listen", "-p", socket, "-t", _folder.Path], TimeSpan.FromMinutes(2)), _stop.Token);
        try
        {
            await Real.EventuallyAsync(() => PingAsync(socket, Real.Patience), answer => answer == AgentAnswer.Answers, "the agent's answer");
            // An earlier client leaves its replies in the channel.
            Assert.Equal(AgentAnswer.Answers, await PingAsync(socket, Real.Patience));
        }
        finally
        {
            await _stop.CancelAsync();
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
            _stop.Dispose();
        }

        Assert.Equal(AgentAnswer.Silent, await PingAsync(socket, TimeSpan.FromMilliseconds(300)));
    }

    private readonly CancellationTokenSource _stop = new();

    private static Task<AgentAnswer> PingAsync(string socket, TimeSpan timeout) => GuestAgent.PingAsync(socket, timeout, Real.Time, CancellationToken.None);

    private Task<CheckOutcome> AskAsync(HealthKind kind, string target, ResourceId? guest = null) => _checker.CheckAsync(guest ?? Id, new HealthCheck(kind, target) { Timeout = Real.Patience });

    private static async Task ServeAsync(TcpListener listener, string answer)
    {
        using var client = await listener.AcceptTcpClientAsync();
        await using var stream = client.GetStream();
        using var reader = new StreamReader(stream);
        while (await reader.ReadLineAsync() is { Length: > 0 })
        {
        }

        await stream.WriteAsync(Encoding.ASCII.GetBytes(answer));
    }
}
