using AkkaHa.Lab.Machines;

namespace AkkaHa.Lab.Drills;

/// <summary>A node fault that a drill injects.</summary>
/// <param name="Name">The drill's name.</param>
/// <param name="Event">The fault's name in the timeline.</param>
/// <param name="Method">The description in the report.</param>
/// <param name="Inject">Injects the fault.</param>
internal sealed record NodeFault(
    string Name, string Event, string Method, Func<LabMachine, CancellationToken, Task> Inject)
{
    /// <summary>Whether the target is the CRM's node. Otherwise it is another node that runs VMs.</summary>
    public bool HitsCrm { get; init; } = true;

    public static NodeFault PowerCut { get; } = new(
        "power-off", "power-cut", "SIGKILL of the whole machine that hosts the CRM, its VMs included",
        (machine, stop) => machine.PowerOffAsync(stop));

    /// <summary>Measures a failover that needs no CRM take-over.</summary>
    public static NodeFault OtherPowerCut { get; } = PowerCut with
    {
        Name = "power-off-other",
        Method = "SIGKILL of a whole machine that does not host the CRM, its VMs included",
        HitsCrm = false,
    };

    /// <summary>The VMs outlive the daemon, so only fencing keeps them from running twice.</summary>
    public static NodeFault DaemonKill { get; } = new(
        "kill-daemon", "daemon-killed", "kill -9 of the node daemon alone on the CRM's node; its VMs run on",
        async (machine, _) =>
        {
            if (!await machine.KillDaemonAsync().ConfigureAwait(false))
                throw new LabException($"The daemon of {machine.Node} could not be killed: it does not run.");
        });

    /// <summary>
    /// A suspended daemon neither renews its lease nor kills its VMs. Only a watchdog or a fence device stops them.
    /// </summary>
    public static NodeFault DaemonSuspension { get; } = new(
        "freeze-daemon", "daemon-frozen", "SIGSTOP of the node daemon alone on the CRM's node; its VMs run on",
        (machine, _) => machine.SuspendDaemon()
            ? Task.CompletedTask
            : throw new LabException($"The daemon of {machine.Node} could not be frozen: it does not run."));
}
