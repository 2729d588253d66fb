using AkkaHa.Core.Model;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Runs;

/// <summary>Adds priorities, admission control, new guests, shutdowns and rehearsals to a share of the plans.</summary>
internal static class AutomationSteps
{
    private const int FirstCreatedVm = 700;

    public static RunPlan AddTo(RunPlan plan)
    {
        var chance = new Chance(plan.Seed, "automation");
        OperatorStep Step(string verb, double until, string resource = "") => new(
            Math.Round(15 + (plan.SafetySeconds * until * chance.NextDouble()), 3),
            Swarm.Node(chance.Between(1, plan.Nodes)), verb, resource);

        // Priorities matter only where room is short, and new guests need room.
        var isTight = plan.VmsPerMachine < plan.Vms;
        List<OperatorStep> steps = [];
        if (isTight && chance.Is(0.3))
            steps.Add(Step("admission", 0.3));
        if (plan is { HasManualTools: true, VmsPerMachine: >= 100 } && chance.Is(0.3))
        {
            steps.Add(Step("auto-protect", 0.2));
            steps.AddRange(Enumerable.Range(FirstCreatedVm, 3).Select(n => Step("create", 0.5, $"{ResourceId.Vm(n)}")));
        }

        for (var left = chance.Is(0.2) ? chance.Between(1, 3) : 0; left > 0; left--)
            steps.Add(Step(chance.Of(["power-off", "power-off", "shutdown", "cancel-shutdown"]), 0.6));
        var hasPriorities = chance.Is(isTight ? 0.8 : 0.2);
        if (chance.Is(0.2))
            steps.Add(Step(chance.Of(["rehearse", "rehearse-boot"]), 0.3));
        return plan with { HasPriorities = hasPriorities, Operator = [.. plan.Operator, .. steps] };
    }

    public static ResourceDefinition Ranked(ResourceDefinition guest) =>
        guest with { Priority = guest.Id.Number % 4, IsExpendable = guest.Id.Number % 3 == 0 };

    /// <summary>Starts an unmanaged guest. The first one opts out.</summary>
    public static void Create(Machine machine, ResourceDefinition guest)
    {
        var exemption = guest.Id.Number == FirstCreatedVm ? "It has opted out." : null;
        if (machine is { IsOn: true, IsPaused: false, Daemon.VmHost.IsGateOpen: true })
            machine.Create(new($"{guest.Id}", guest) { HasId = true, Exemption = exemption });
    }
}
