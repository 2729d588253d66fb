using System.Diagnostics;
using AkkaHa.Devices.Linux.Network;

namespace AkkaHa.Api.Tests.SignIn;

/// <summary>Callers on the Unix socket.</summary>
public sealed class LocalCallerTests
{
    [Fact]
    public void Only_root_and_the_daemon_user_may_act_on_behalf_of_others()
    {
        var root = Caller.Of(new PeerUser(0, "root"), Role.Operator);
        var alice = Caller.Of(new PeerUser(uint.MaxValue - 5, "alice"), Role.Operator);
        Assert.Equal((Role.Admin, true), (root.Role, root.MayActForOthers));
        Assert.Equal(($"alice@{Environment.MachineName}", Role.Operator, false), (alice.Name, alice.Role, alice.MayActForOthers));
    }

    [OtherUserFact]
    [Trait("Tier", "System")]
    public async Task A_member_of_the_group_is_an_operator_and_others_cannot_connect()
    {
        var folder = Path.Combine(Path.GetTempPath(), $"akkaha-group-{Environment.ProcessId}");
        var socket = Path.Combine(folder, "api.sock");
        try
        {
            var gateway = new Gateway(
                (message, _, _) => Task.FromResult(Answers.To(message)), _ => { }, TimeProvider.System);
            await using var server = await ApiServer.OnSocket(
                socket, "nogroup", Role.Operator, gateway, TimeProvider.System, CancellationToken.None);
            Assert.Equal("200", await Ask("nogroup", socket, "/v1/status"));
            Assert.Equal("403", await Ask("nogroup", socket, "/v1/quorum/init", "-X", "POST"));
            Assert.Equal("000", await Ask("daemon", socket, "/v1/status"));
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    /// <summary>The status code that the user nobody gets; 000 without a connection.</summary>
    private static async Task<string> Ask(string group, string socket, string path, params string[] options)
    {
        string[] command = ["--reuid", "nobody", "--regid", group, "--clear-groups", "curl", "-s", "-o", "/dev/null", "-w", "%{http_code}", "--unix-socket", socket, .. options, $"http://node{path}"];
        using var process = Process.Start(new ProcessStartInfo("setpriv", command) { RedirectStandardOutput = true, WorkingDirectory = "/" })!;
        var output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        return output;
    }
}

/// <summary>Runs only if the test can switch to another user.</summary>
internal sealed class OtherUserFactAttribute : FactAttribute
{
    public OtherUserFactAttribute()
    {
        if (Environment.UserName != "root" || !File.Exists("/usr/bin/setpriv") || !File.Exists("/usr/bin/curl"))
            Skip = "needs root, setpriv and curl";
    }
}
