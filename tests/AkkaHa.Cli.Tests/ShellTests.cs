using System.Diagnostics;
using AkkaHa.Cli.Commands;

namespace AkkaHa.Cli.Tests;

public sealed class ShellTests : IDisposable
{
    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task At_the_prompt_each_command_goes_without_the_programs_name_also_one_that_bash_has_itself()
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
