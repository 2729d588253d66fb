using AkkaHa.Devices.Processes;

namespace AkkaHa.Lab.Machines;

/// <summary>How a lab machine's processes are grouped, so that a power cut kills them all.</summary>
public enum MachineIsolation
{
    /// <summary>A PID namespace: the kernel kills all its processes when init dies. Needs root.</summary>
    PidNamespace,

    /// <summary>A PID namespace inside a user namespace. Needs no root, if the host allows it.</summary>
    UserNamespace,

    /// <summary>
    /// An environment variable marks the processes, which are killed until a scan finds none. Works on any host.
    /// </summary>
    Mark,
}

/// <summary>Detects which isolation this host supports.</summary>
public static class MachineIsolations
{
    /// <summary>The strongest isolation that works here.</summary>
    public static async Task<MachineIsolation> DetectAsync(IToolRunner tools, CancellationToken cancellationToken = default)
    {
        foreach (var isolation in (MachineIsolation[])[MachineIsolation.PidNamespace, MachineIsolation.UserNamespace])
        {
            try
            {
                var command = new ToolCommand(
                    "unshare", [.. Arguments(isolation), "mount", "-t", "proc", "proc", "/proc"], TimeSpan.FromSeconds(5));
                var tried = await tools.RunAsync(command, cancellationToken).ConfigureAwait(false);
                if (tried.Succeeded)
                    return isolation;
            }
            catch (ToolMissingException)
            {
                break;
            }
        }
        return MachineIsolation.Mark;
    }

    internal static IReadOnlyList<string> Arguments(MachineIsolation isolation) => isolation switch
    {
        MachineIsolation.PidNamespace => ["--mount", "--pid", "--fork", "--kill-child"],
        MachineIsolation.UserNamespace => ["--user", "--map-root-user", "--mount", "--pid", "--fork", "--kill-child"],
        _ => [],
    };
}
