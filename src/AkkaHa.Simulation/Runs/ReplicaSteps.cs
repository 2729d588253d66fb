using AkkaHa.Core.Model;
using AkkaHa.Simulation.Devices;
using AkkaHa.Simulation.Faults;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Runs;

/// <summary>
/// Gives a share of the plans a container on a replicated local disk. Its jobs run periodically, and hosts leave the
/// platform's own cluster for a while.
/// </summary>
internal static class ReplicaSteps
{
    public const string LeavePlatformVerb = "leave-platform";

    private const double Share = 0.2;

    private static readonly ResourceId Id = ResourceId.Parse("ct:900");
    private static readonly TimeSpan Schedule = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Rpo = TimeSpan.FromSeconds(25);
    private static readonly TimeSpan Absence = TimeSpan.FromSeconds(40);

    public static RunPlan AddTo(RunPlan plan)
    {
        var chance = new Chance(plan.Seed, "replicas");
        // Other plans keep their steps. An old state log would not know which host has the newest disk.
        if (!chance.Is(Share) || plan.StartsByCommand || plan.Faults.Any(fault => fault.Kind == FaultKind.OldShare)
            || plan.Operator.Any(step => step.Verb is "expected" or "restore" or "roll-back" or "remove-node"))
            return plan;
        string Host() => Swarm.Node(chance.Between(1, plan.Nodes));
        List<OperatorStep> steps = [];
        for (double at = chance.Between(20, 30); at < plan.SafetySeconds; at += chance.Between(3, 20))
        {
            var verb = chance.Of([LeavePlatformVerb, "relocate", "relocate", "stopped", "started", "started"]);
            steps.Add(new(at, Host(), verb, Id.ToString(), Host()));
        }

        // The first host has the disk at first. Without this, few runs would lose it.
        var cut = new Fault(FaultKind.PowerCut, chance.Between(20, 40), chance.Between(5, 60), [Swarm.Node(1)]);
        return plan with
        {
            HasReplicas = true,
            Operator = [.. plan.Operator, .. steps],
            Faults = [.. plan.Faults, cut],
        };
    }

    /// <summary>Creates the container's disk on the first host, and starts its jobs.</summary>
    public static ResourceDefinition Begin(SimulatedWorld world, int memoryMib)
    {
        var home = world.Machines.Values.First();
        world.Replicated = new ReplicatedDisks(world, Id, home);
        Replicate(world);
        return OperatorClient.Definition(Id, memoryMib) with
        {
            Rpo = Rpo,
            Driver = new(DriverDefinition.Proxmox) { Source = home.Name, Content = DriverDefinition.Replicated },
        };
    }

    public static void LeavePlatform(SimulatedWorld world, Machine machine)
    {
        if (world.Replicated!.Outside.Add(machine))
            world.Loop.After(Absence, () => world.Replicated.Outside.Remove(machine));
    }

    private static void Replicate(SimulatedWorld world) => world.Loop.After(Schedule, () =>
    {
        world.Replicated!.Replicate();
        Replicate(world);
    });
}
