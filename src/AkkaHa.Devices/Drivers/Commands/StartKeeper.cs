using System.Runtime.InteropServices;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Commands;

/// <summary>
/// A process that remains the ancestor of everything that a start leaves running, and exits with the last of it. <c>su
/// -</c> and <c>sudo</c> drop the environment and the session, so nothing else links an orphaned launcher to its start.
/// The keeper is a subreaper (prctl(2)). That must be set between fork and exec, where .NET runs no code, so Perl does
/// it.
/// </summary>
internal static class StartKeeper
{
    public const string Interpreter = "perl";

    // The first process exits when and as the command does. The keeper drops the command's arguments before that,
    // because a later daemon recognizes a start in progress by them.
    private const string Script = """
        my ($prctl, $set_child_subreaper) = (0 + shift, 36);
        pipe my $hear, my $tell or die "pipe: $!\n";
        if (fork // die "fork: $!\n") { close $tell; my $status = <$hear> // 9; kill $status & 127, $$; exit $status >> 8 }
        syscall($prctl, $set_child_subreaper, 1, 0, 0, 0) == 0 or die "prctl: $!\n";
        my $command = fork // die "fork: $!\n";
        exec { $ARGV[0] } @ARGV or die "$ARGV[0]: $!\n" if $command == 0;
        1 until wait == $command;
        my $status = $?;
        open STDOUT, '>&', $tell; open STDERR, '>', '/dev/null';
        exec $^X, '-e', '$SIG{PIPE} = "IGNORE"; print shift; close STDOUT; 1 while wait > 0', $status, 'akkaha-keeper';
        """;

    private static string? Prctl => RuntimeInformation.ProcessArchitecture switch
    {
        Architecture.X64 => "157",
        Architecture.Arm64 => "167",
        _ => null,
    };

    /// <summary>Wraps a command in a keeper, if this host can run one.</summary>
    /// <exception cref="ToolMissingException">The program is not installed.</exception>
    internal static ToolCommand Around(ToolCommand start) =>
        Prctl is null || ToolPath.Find(Interpreter) is null ? start : start with
        {
            Program = Interpreter,
            Arguments = ["-e", Script, Prctl, ToolPath.Require(start.Program), .. start.Arguments],
            // Otherwise Perl's warning about a missing locale would pass for the command's error output.
            Environment = new Dictionary<string, string?>(start.Environment) { ["PERL_BADLANG"] = "0" },
        };
}
