using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Maintenance;
using AkkaHa.Simulation.Runs;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Scenarios;

/// <summary>
/// The commands of scenario files. Some act on the simulated world, and others are operator commands.
/// </summary>
internal sealed class ScenarioCommands(SimulatedWorld world)
{
    private static readonly TimeSpan RestartPause = TimeSpan.FromSeconds(1);

    private readonly HashSet<NodeName> _withoutNetwork = [];

    public bool HasNetwork(NodeName node) => !_withoutNetwork.Contains(node);

    /// <summary>Waits if the command is <c>delay</c>.</summary>
    public async Task Delay(string line)
    {
        if (line.Split(' ') is ["delay", var time])
            await world.Loop.Delay(ScenarioSyntax.Time(time)!.Value);
    }

    /// <summary>Applies a command that acts on the world. Returns false for any other.</summary>
    public bool ToWorld(string line)
    {
        switch (line.Split(' '))
        {
            case ["delay", _]:
                return true;
            case ["power", var node, "on"]:
                SetNetwork(new NodeName(node), isOn: true);
                world.Machine(new NodeName(node)).PowerOn();
                return true;
            case ["power", var node, "off"]:
                world.Machine(new NodeName(node)).PowerOff("its power is cut");
                return true;
            case ["network", var node, var state]:
                SetNetwork(new NodeName(node), state == "on");
                return true;
            case ["crm", var node, var state]:
                // Only the CRM stops there. The node's guests belong to the LRM, which continues.
                world.Configuration.SetCrm(new NodeName(node), isAllowed: state == "start");
                world.Machine(new NodeName(node)).Daemon?.Stop(RestartPause);
                return true;
            case ["restart-daemon", var node]:
                world.Machine(new NodeName(node)).Daemon?.Stop(RestartPause);
                return true;
            case ["create", var id, var node]:
                var guest = OperatorClient.Definition(ResourceId.Parse(id), memoryMib: 128);
                world.Machine(new NodeName(node)).Create(new(id, guest) { HasId = true });
                return true;
            case ["manual-migrate", var id, var node]:
                MigrateManually(ResourceId.Parse(id), world.Machine(new NodeName(node)));
                return true;
            default:
                return false;
        }
    }

    /// <summary>The operator command for a line; null if there is none.</summary>
    public LogCommand? ToLog(string line) => line.Split(' ') switch
    {
        ["state", var id, var state] => new SetRequested(ResourceId.Parse(id), ScenarioSyntax.Parse<RequestedState>(state)!.Value),
        ["stop", var id, var time] =>
            new SetRequested(ResourceId.Parse(id), RequestedState.Stopped) { StopWithin = ScenarioSyntax.Time(time) },
        ["add", var id, var node, var state] => new AddResource(
            OperatorClient.Definition(ResourceId.Parse(id), memoryMib: 128), ScenarioSyntax.Parse<RequestedState>(state)!.Value)
        { Node = new NodeName(node) },
        ["migrate", var id, var node] =>
            new MoveResource(ResourceId.Parse(id), new NodeName(node), MoveKind.Migrate, "an operator asked for it"),
        ["relocate", var id, var node] =>
            new MoveResource(ResourceId.Parse(id), new NodeName(node), MoveKind.Relocate, "an operator asked for it"),
        ["maintenance", var node, var state] => new SetMaintenance(new NodeName(node), state == "on"),
        ["disarm"] => new SetArmed(false, "a scenario asked for it"),
        ["arm"] => new SetArmed(true, ""),
        ["release", var node] => new ReleaseNode(new NodeName(node)),
        ["remove", var id] => new RemoveResource(ResourceId.Parse(id)) { OptsOut = true },
        ["cluster-shutdown", var time] => new BeginShutdown(ScenarioSyntax.Time(time)!.Value, PowersOff: true),
        ["admission-control", var state] => new SetOptions(AdmissionControl: state == "on"),
        ["auto-protect", var state] => new SetOptions(AutoProtect: state == "on"),
        _ => null,
    };

    public void SetNetwork(NodeName node, bool isOn)
    {
        if (HasNetwork(node) == isOn)
            return;
        if (isOn)
            _withoutNetwork.Remove(node);
        else
            _withoutNetwork.Add(node);
        foreach (var other in world.Machines.Keys.Where(n => n != node))
        {
            if (isOn)
            {
                world.Links.Restore(node, other);
                world.Links.Restore(other, node);
            }
            else
            {
                world.Links.Cut(node, other);
                world.Links.Cut(other, node);
            }
        }
    }

    private void MigrateManually(ResourceId id, Machine to)
    {
        if (world.Machines.Values.FirstOrDefault(m => m.Guests.ContainsKey(id)) is not { } from || from == to)
            return;
        var guest = from.Guests[id];
        from.ExitGuest(guest, GuestExitReason.MigratedAway, $"it was moved to {to.Name} by hand");
        to.Continue(to.Spawn(guest.Definition, Token.None));
    }
}
