using System.Diagnostics;
using AkkaHa.Cli.Commands;

namespace AkkaHa.Cli.Tests.Commands;

public sealed class ShellTests : IDisposable
{
    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task The_shell_runs_commands_without_the_program_name_even_if_they_shadow_a_bash_builtin()
    {
        var script = ShellCommand.Script(CommandLine.Root((_, _) => Task.FromResult(0)), Akkaha.Program, ["--node", "it's nowhere"]);
        var file = _scratch.File("rc", script + """
            help certificate
            set
            status
            echo "$(set vm:100 2>&1 | head -1)"
            """);

        using var bash = Process.Start(new ProcessStartInfo("bash", ["--noprofile", "--norc", file]) { RedirectStandardOutput = true, RedirectStandardError = true })!;
        var told = bash.StandardOutput.ReadToEndAsync();
        var errors = await bash.StandardError.ReadToEndAsync();
        await bash.WaitForExitAsync();

        Assert.Contains("Create a certificate authority", await told, StringComparison.Ordinal);
        Assert.Contains("Run 'akkaha set --help' for usage", errors, StringComparison.Ordinal);
        Assert.Contains("Cannot look up node 'it's nowhere'", errors, StringComparison.Ordinal);
        Assert.Contains("Nothing to set", await told, StringComparison.Ordinal);
        Assert.False(File.Exists(file));
    }
}
