using AkkaHa.Core.Model;
using AkkaHa.Lab.Machines;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Lab.Drills;

/// <summary>A fault that is injected while the cluster is handling another.</summary>
/// <param name="Name">The drill's name.</param>
/// <param name="Method">The description in the report.</param>
/// <param name="MinNodes">The smallest cluster that keeps a majority through both faults.</param>
/// <param name="First">Injects the first fault into a node that does not host the CRM.</param>
/// <param name="IsDue">Whether the second fault is due, given the status, that node and its VMs.</param>
/// <param name="Second">Injects the second fault, given that node and the CRM's node.</param>
internal sealed record SecondFault(
    string Name,
    string Method,
    int MinNodes,
    Func<LabMachine, CancellationToken, Task> First,
    Func<StatusReply, NodeName, IReadOnlySet<ResourceId>, bool> IsDue,
    Func<LabCluster, NodeName, NodeName, CancellationToken, Task> Second)
{
    /// <summary>The CRM's node fails during the recovery of another node's VMs.</summary>
    public static SecondFault CrmDuringRecovery { get; } = new(
        "recovery-cut",
        "SIGKILL of a machine without the CRM; while its VMs are being recovered, SIGKILL of the machine that hosts the CRM",
        MinNodes: 5,
        (machine, stop) => machine.PowerOffAsync(stop),
        (status, _, vms) =>
            status.Resources.Any(r => vms.Contains(r.Id) && r.Actual is "fence" or "recovery" or "starting"),
        (lab, _, crm, stop) => lab.Machine(crm).PowerOffAsync(stop));

    /// <summary>A killed daemon restarts just after its node is declared lost.</summary>
    public static SecondFault ReturnDuringFence { get; } = new(
        "return-fenced",
        "kill -9 of the node daemon alone on a machine without the CRM; the daemon is started again while the machine is being fenced",
        MinNodes: 3,
        NodeFault.DaemonKill.Inject,
        (status, victim, _) => status.Nodes.Any(n => n.Name == victim && n.Condition is "lost" or "offline"),
        async (lab, victim, _, stop) =>
        {
            var machine = lab.Machine(victim);
            // The fence may power the machine off at any moment.
            if (machine.DaemonPid() is null && !machine.StartDaemon())
                await machine.PowerOnAsync(stop).ConfigureAwait(false);
        });
}
