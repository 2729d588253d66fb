using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing;
using AkkaHa.Simulation;

namespace AkkaHa.Lab.Drills.Soak;

/// <summary>Breaks and repairs machines at random, always leaving a majority intact.</summary>
internal sealed class SoakFaults(LabCluster lab, Chance chance)
{
    private static readonly TimeSpan LongestSuspension = TimeSpan.FromSeconds(8);

    private readonly List<NodeName> _nodes = [.. lab.Plan.Nodes];

    public int Count { get; private set; }

    /// <summary>Injects a fault or repairs a machine, and returns a description.</summary>
    public async Task<string> InjectOrRepair(CancellationToken stop)
    {
        var broken = new List<NodeName>();
        foreach (var node in _nodes)
        {
            if (await IsBroken(node, stop).ConfigureAwait(false))
                broken.Add(node);
        }

        if (broken.Count > 0 && (broken.Count >= (_nodes.Count - 1) / 2 || chance.Below(3) == 0))
            return await Repair(broken[chance.Below(broken.Count)], stop).ConfigureAwait(false);
        var victim = _nodes.Except(broken).ElementAt(chance.Below(_nodes.Count - broken.Count));
        var machine = lab.Machine(victim);
        Count++;
        switch (chance.Below(3))
        {
            case 0:
                await machine.PowerOffAsync(stop).ConfigureAwait(false);
                return $"power cut of {victim}";
            case 1:
                await machine.KillDaemonAsync().ConfigureAwait(false);
                return $"kill -9 of the daemon of {victim}";
            default:
                var time = LongestSuspension * chance.NextDouble();
                machine.SuspendDaemon();
                await Task.Delay(time, lab.Time, stop).ConfigureAwait(false);
                machine.Resume();
                return FormattableString.Invariant($"the daemon of {victim} stood still for {time.TotalSeconds:0.0} s");
        }
    }

    /// <summary>
    /// Repairs the broken machines. A pending fence may power one off again, so call this repeatedly.
    /// </summary>
    public async Task RepairAll(CancellationToken stop)
    {
        foreach (var node in _nodes)
        {
            if (await IsBroken(node, stop).ConfigureAwait(false))
                await Repair(node, stop).ConfigureAwait(false);
        }
    }

    private async Task<string> Repair(NodeName node, CancellationToken stop)
    {
        var machine = lab.Machine(node);
        if (await machine.StatusAsync(stop).ConfigureAwait(false) == PowerState.Off)
        {
            await machine.PowerOnAsync(stop).ConfigureAwait(false);
            return $"power on of {node}";
        }

        try
        {
            return machine.StartDaemon() ? $"the daemon of {node} starts again" : $"{node} has lost its power meanwhile";
        }
        catch (InvalidOperationException e)
        {
            // The daemon has been started since the check.
            return e.Message;
        }
    }

    private async Task<bool> IsBroken(NodeName node, CancellationToken stop) =>
        await lab.Machine(node).StatusAsync(stop).ConfigureAwait(false) != PowerState.On
        || lab.Machine(node).DaemonPid() is null;
}
