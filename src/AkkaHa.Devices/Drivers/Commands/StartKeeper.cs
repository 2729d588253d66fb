using System.Runtime.InteropServices;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Hypervisors.Commands;

/// <summary>
/// A process that stays the ancestor of all that a start leaves running, and ends with the last of it. <c>su -</c> and <c>sudo</c> drop environment and session, so nothing else
/// tells whose orphan a launcher is. The keeper is a subreaper (prctl(2)); that is set between fork and exec, where .NET runs no code, so Perl does it.
/// </summary>
internal static class StartKeeper
{
    /// <summary>What the keeper is run by.</summary>
    public const string Interpreter = "perl";

    // The first process ends as the command does. The keeper drops the command's arguments before that: by those a later daemon knows a start that is under way.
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

    // The number of the system call.
    private static string? Prctl => RuntimeInformation.ProcessArchitecture switch
    {
        Architecture.X64 => "157",
        Architecture.Arm64 => "167",
        _ => null,
    };

    /// <summary>The command below a keeper; as it is where this host can run none.</summary>
    /// <exception cref="ToolMissingException">The program is not installed.</exception>
    internal static ToolCommand Around(ToolCommand start) => Prctl is null || ToolPath.Find(Interpreter) is null ? start : start with
    {
        Program = Interpreter,
        Arguments = ["-e", Script, Prctl, ToolPath.Require(start.Program), .. start.Arguments],
        // Else Perl's complaint of a missing locale would pass for the command's last words.
        Environment = new Dictionary<string, string?>(start.Environment) { ["PERL_BADLANG"] = "0" },
    };
}
