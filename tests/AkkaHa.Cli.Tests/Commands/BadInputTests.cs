using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace AkkaHa.Cli.Tests.Commands;

public sealed class BadInputTests : IDisposable
{
    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task Invalid_HOCON_is_reported_with_its_position_and_exit_code_2()
    {
        var file = _scratch.File("node.conf", "akkaha {\n  node = pve1\n  nodes { pve1 { address = \"127.0.0.1:4400\" }\n");

        var result = await Akkaha.Run(_scratch.Folder, "node", "run", "--config", file);

        Assert.Equal(2, result.ExitCode);
        Assert.Contains(file, result.Error, StringComparison.Ordinal);
        Assert.Matches(@"line \d+, column \d+|:\d+:\d+", result.Error);
        Assert.DoesNotContain("   at ", result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_command_that_is_blocked_ends_quietly_when_it_is_interrupted_twice()
    {
        var pipe = Path.Combine(_scratch.Folder, "node.conf");
        await Process.Start("mkfifo", [pipe]).WaitForExitAsync();
        using var command = Akkaha.Start(_scratch.Folder, "node", "check", "--config", pipe);
        // This returns once the command has opened the pipe. It then waits for the text.
        await using var writer = new FileStream(pipe, FileMode.Open, FileAccess.Write, FileShare.ReadWrite);

        await Process.Start("sh", ["-c", $"kill -TERM {command.Id}; kill -INT {command.Id}"]).WaitForExitAsync();

        await command.WaitForExitAsync().WaitAsync(TimeSpan.FromMinutes(1));
        Assert.Equal("", await command.StandardError.ReadToEndAsync());
        Assert.True(command.ExitCode is 130 or 143, $"exit code {command.ExitCode}");
    }

    [Fact]
    public async Task An_invalid_setting_is_reported_with_its_key_and_nothing_starts()
    {
        var file = _scratch.File("node.conf", Configuration("pve7", 4400));

        var result = await Akkaha.Run(_scratch.Folder, "node", "run", "--config", file);

        Assert.Equal(2, result.ExitCode);
        Assert.Contains("akkaha.node is pve7", result.Error, StringComparison.Ordinal);
        Assert.False(Directory.Exists(Path.Combine(_scratch.Folder, "data")));
    }

    [Fact]
    public async Task Check_and_run_both_reject_an_Akka_NET_setting_that_a_guarantee_depends_on()
    {
        var file = _scratch.File("node.conf", $"{Configuration("pve1", 4400)}\nakka.cluster.seed-nodes = []");

        var check = await Akkaha.Run(_scratch.Folder, "node", "check", "--config", file);
        var run = await Akkaha.Run(_scratch.Folder, "node", "run", "--config", file);

        Assert.Equal(2, check.ExitCode);
        Assert.Contains(":8:27: akka.cluster.seed-nodes cannot be set: a cluster is formed by a majority of the votes", check.Error, StringComparison.Ordinal);
        Assert.Equal(check, run);
    }

    [Theory]
    [InlineData("akkaha does not recognize 'sttus'; did you mean status?", "sttus")]
    [InlineData("akkaha resource does not recognize 'lst'; did you mean list?", "resource", "lst")]
    [InlineData(
        "akkaha add does not recognize '--memroy-mib'; did you mean --memory-mib?", "add", "vm:100", "--memroy-mib",
        "512")]
    public async Task A_misspelt_command_gets_a_two_line_error_with_the_correct_spelling(string expected, params string[] arguments)
    {
        var result = await Akkaha.Run(_scratch.Folder, arguments);

        Assert.Equal(1, result.ExitCode);
        Assert.Equal("", result.Output);
        Assert.Equal(
            [expected, "Run 'akkaha"],
            result.Error.TrimEnd().Split('\n').Select((line, i) => i == 0 ? line : line[..11]));
    }

    [Fact]
    public async Task A_port_in_use_is_reported_with_the_node_and_the_address()
    {
        using var taken = new TcpListener(IPAddress.Loopback, 0);
        taken.Start();
        var port = ((IPEndPoint)taken.LocalEndpoint).Port;
        var machineId = _scratch.File("machine-id", $"{Guid.NewGuid():N}");
        var file = _scratch.File("node.conf", $"{Configuration("pve1", port)}\nakkaha.host.machine-id-file = \"{machineId}\"");

        var result = await Akkaha.Run(_scratch.Folder, "node", "run", "--config", file);

        Assert.Equal(1, result.ExitCode);
        Assert.Contains($"pve1 cannot start: it cannot listen on 127.0.0.1:{port}", result.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("   at ", result.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("status", "--node", "nowhere")]
    [InlineData("status")]
    [InlineData("set", "vm:0", "--node", "127.0.0.1:1")]
    [InlineData("set", "vm:100", "--state", "7", "--node", "127.0.0.1:1")]
    [InlineData("add", "vm:100", "--disk", "nodisk", "--node", "127.0.0.1:1")]
    [InlineData("resource", "add", "vm:100", "--node", "127.0.0.1:1")]
    [InlineData("resource", "set", "vm:100", "--node", "127.0.0.1:1")]
    [InlineData("resource", "set", "vm:100", "--for", "30m", "--node", "127.0.0.1:1")]
    [InlineData("resource", "set", "vm:100", "--state", "ignored", "--for", "30", "--node", "127.0.0.1:1")]
    [InlineData("resource", "set", "vm:100", "--digest", "x", "--state", "started", "--node", "127.0.0.1:1")]
    [InlineData("resource", "set", "vm:100", "--boot-order", "first", "--node", "127.0.0.1:1")]
    [InlineData("resource", "set", "vm:100", "--max-restart", "-1", "--node", "127.0.0.1:1")]
    [InlineData("group", "add", "web", "pve1=high", "--node", "127.0.0.1:1")]
    [InlineData("group", "add", "web", "pve1", "pve1=2", "--node", "127.0.0.1:1")]
    [InlineData("group", "add", "web", "pve_1", "--node", "127.0.0.1:1")]
    [InlineData("group", "add", "w b", "pve1", "--node", "127.0.0.1:1")]
    [InlineData("affinity", "add", "rule", "beside", "vm:100", "vm:101", "--node", "127.0.0.1:1")]
    [InlineData("affinity", "add", "rule", "apart", "vm:", "--node", "127.0.0.1:1")]
    [InlineData("explain", "vm:web", "--node", "127.0.0.1:1")]
    [InlineData("set", "vm:100", "--on-shutdown", "off", "--node", "127.0.0.1:1")]
    [InlineData("plan", "--fail", "pve_1", "--node", "127.0.0.1:1")]
    [InlineData("lab", "up", "--nodes", "2", "--folder", "lab")]
    public async Task An_invalid_argument_is_reported_with_the_expected_values_and_exit_code_2(params string[] arguments)
    {
        var result = await Akkaha.Run(_scratch.Folder, arguments);

        Assert.Equal(2, result.ExitCode);
        Assert.Matches("expected|Specify|connect to another node with --node", result.Error);
        Assert.Empty(Directory.GetFileSystemEntries(_scratch.Folder));
    }

    [Fact]
    public async Task An_unresponsive_node_is_reported()
    {
        var result = await Akkaha.Run(_scratch.Folder, "status", "--node", "127.0.0.1:9");

        Assert.Equal(1, result.ExitCode);
        Assert.Contains("127.0.0.1:9 did not answer", result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_missing_lab_is_reported()
    {
        var result = await Akkaha.Run(_scratch.Folder, "lab", "status", "--folder", Path.Combine(_scratch.Folder, "none"));

        Assert.Equal(1, result.ExitCode);
        Assert.Contains("There is no lab in", result.Error, StringComparison.Ordinal);
    }

    private string Configuration(string node, int port) => $$"""
        akkaha {
          node = {{node}}
          data-directory = "{{_scratch.Folder}}/data"
          hypervisor { type = embedded, run-directory = "{{_scratch.Folder}}/run" }
          api.socket = "{{_scratch.Folder}}/api.sock"
          nodes { pve1 { address = "127.0.0.1:{{port}}" } }
        }
        """;
}
