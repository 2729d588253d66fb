namespace AkkaHa.Lab.Drills;

/// <summary>Powers off the CRM's node, brings it back, and then powers off the new CRM's node.</summary>
internal sealed class RepeatedPowerCutDrill(LabCluster lab, TimeSpan limit)
{
    public async Task<DrillReport> Run(Action<string> progress, CancellationToken stop)
    {
        var first = await new FailoverDrill(lab, NodeFault.PowerCut, limit).Run(progress, stop).ConfigureAwait(false);
        if (!first.Passed)
            return first with { Drill = "power-off-twice (first cut)" };
        foreach (var node in lab.Plan.Nodes)
            await lab.Machine(node).PowerOnAsync(stop).ConfigureAwait(false);
        await lab.WaitFor(
            s => lab.AllRun(s) && s.Nodes.Count(n => n.Condition == "online") == lab.Plan.NodeCount,
            lab.Plan.Nodes, TimeSpan.FromSeconds(60), "the node that was cut to be back", stop).ConfigureAwait(false);
        progress("the node is back");
        var second = await new FailoverDrill(lab, NodeFault.PowerCut, limit).Run(progress, stop).ConfigureAwait(false);
        return second with { Drill = "power-off-twice", Method = $"{second.Method}; on again; the CRM's node cut again" };
    }
}
