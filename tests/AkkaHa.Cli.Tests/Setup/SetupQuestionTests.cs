using System.Net;
using System.Net.Sockets;
using AkkaHa.Lab.Machines;
using AkkaHa.Node.Settings;

namespace AkkaHa.Cli.Tests.Setup;

/// <summary>Two hosts and an arbiter are set up at a terminal. Only the second host has a BMC.</summary>
[Trait("Tier", "System")]
[Requires("script", "ipmi_sim", "ipmitool")]
public sealed class SetupQuestionTests : IAsyncLifetime, IDisposable
{
    private sealed record Step(string Question, string Answer, params string[] WrongAnswers);

    private const string Password = "right-password";

    private readonly Scratch _scratch = new();
    private BmcSimulator _bmc = null!;

    private string Folder => Path.Combine(_scratch.Folder, "etc");

    private Step[] Steps =>
    [
        new("new cluster, or join", "", "no such!host"),
        new(
            "Host names and addresses", "pve1=127.98.7.1, pve2=127.98.7.2",
            "", "pve1", "pve2=127.98.7.2", "pve1=127.98.7.1 pve2=127.98.7.1", "pve1=127.98.7.1 p_2=127.98.7.2"),
        new("Its name and address", "nas=127.98.7.3", "nas", "pve2=127.98.7.3", "a=127.98.7.3 b=127.98.7.4"),
        new("Shared storages", "none", "vm=mnt", "ceph=rbd:"),
        new("BMC addresses", $"pve2=127.0.0.1:{_bmc.Port}", "pve9=127.98.8.9", "pve2=a/b"),
        new("BMC user", "admin"),
        new("BMC password", "a wrong one"),
        new("BMC user [admin]", ""),
        new("BMC password", Password),
        new("timeout nevertheless", "Yes", "maybe"),
        new("Send alerts to", "", "ftp://127.0.0.1/x"),
    ];

    public async Task InitializeAsync()
    {
        int port;
        using (var free = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0)))
            port = ((IPEndPoint)free.Client.LocalEndPoint!).Port;
        var settings = new BmcSettings("pve2", Path.Combine(_scratch.Folder, "bmc"), port, "/bin/true") { Password = Password };
        _bmc = BmcSimulator.Create(settings, TimeProvider.System);
        await _bmc.StartAsync();
    }

    public Task DisposeAsync() => _bmc.StopAsync();

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task A_wrong_answer_repeats_the_question()
    {
        using var terminal = Start();

        foreach (var step in Steps)
        {
            foreach (var answer in step.WrongAnswers.Append(step.Answer))
                await terminal.AnswerAsync(step.Question, answer + "\r");
        }

        Assert.True(await terminal.ExitCodeAsync() == 0, terminal.Screen);
        Assert.Contains("The BMC of pve2 refuses the user 'admin'", terminal.Screen, StringComparison.Ordinal);
        var node = SettingsReader.ReadFile(Path.Combine(Folder, "node.conf"));
        Assert.Equal(["nas", "pve1", "pve2"], node.Nodes.Keys.Select(name => name.Value));
        Assert.True(node.Nodes.Values.First().IsArbiter);
        Assert.True(node.Watchdog is { Device: "/dev/watchdog", ProvesWithSoftdog: true });
        Assert.Equal(Password, await File.ReadAllTextAsync(Path.Combine(Folder, "secrets", "power-switches")));
    }

    [Fact]
    public async Task Control_C_at_any_question_ends_the_program_and_leaves_no_file()
    {
        for (var last = 0; last < Steps.Length; last++)
        {
            using var terminal = Start();
            foreach (var step in Steps[..last])
                await terminal.AnswerAsync(step.Question, step.Answer + "\r");

            await terminal.AnswerAsync(Steps[last].Question, TerminalSession.ControlC);

            // System.CommandLine ends the program by itself, with 130, if the command has not awaited anything yet.
            Assert.True(await terminal.ExitCodeAsync() is 1 or 130, terminal.Screen);
            Assert.DoesNotContain("Exception", terminal.Screen, StringComparison.Ordinal);
            Assert.False(Directory.Exists(Folder), Steps[last].Question);
        }
    }

    [Fact]
    public async Task A_wrong_password_in_a_file_changes_nothing()
    {
        var result = await Akkaha.Run(
            _scratch.Folder, "setup", "--folder", Folder, "--name", "pve1", "--nodes", "pve1=127.98.7.1",
            "--bmc", $"pve1=127.0.0.1:{_bmc.Port}", "--bmc-user", "nobody", "--bmc-password-file", _bmc.PasswordFile);

        Assert.Equal(2, result.ExitCode);
        Assert.Contains("refuses the user 'nobody'", result.Error, StringComparison.Ordinal);
        Assert.False(Directory.Exists(Folder));
    }

    private TerminalSession Start() =>
        new("setup", "--folder", Folder, "--name", "pve1", "--hypervisor", "qemu", "--start", "false");
}
