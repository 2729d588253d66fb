using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation.Runs;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Tests.World;

/// <summary>Three simulated nodes with 4 GiB each, and an operator who waits for each answer.</summary>
internal sealed class ScriptedCluster
{
    public ScriptedCluster(
        bool hasManualTools = false,
        Action<SimulatedWorld>? prepare = null,
        Func<WorldSettings, WorldSettings>? shape = null)
    {
        var settings = new WorldSettings
        {
            Seed = 1,
            Nodes = [new("n1"), new("n2"), new("n3")],
            MemoryMib = 4096,
            HasManualTools = hasManualTools,
        };
        World = new(shape?.Invoke(settings) ?? settings);
        World.Oracles.OnCommitted = entry => Log.Add(entry.Command);
        prepare?.Invoke(World);
        World.PowerOn();
        Await(() => State.Nodes.Count == World.Machines.Count - World.Settings.Arbiters.Count, 60);
        Run(1);
    }

    public SimulatedWorld World { get; }

    public List<LogCommand> Log { get; } = [];

    public ClusterState State => World.Oracles.State;

    public List<Machine> Hosts => [.. World.Machines.Values];

    public IEnumerable<string> Alerts => World.Oracles.Availability.Alerts.Select(alert => alert.Kind);

    public List<Problem> Problems => [.. ProblemList.Of(Ask<StatusReply>(StatusRequest.Instance))];

    public List<int> Running =>
        [.. Hosts.SelectMany(host => host.Guests.Values).Where(guest => guest.CanWrite)
            .Select(guest => guest.Id.Number).Order()];

    public static ResourceDefinition Vm(int number, int gib = 1) =>
        OperatorClient.Definition(ResourceId.Vm(number), gib * 1024) with { IsCanary = false };

    public void Add(int host, ResourceDefinition guest)
    {
        Commit(new AddResource(guest, RequestedState.Started) { Node = Hosts[host].Name });
        Await(() => State.Resources[guest.Id].Actual == ActualState.Started, 30);
    }

    public void Commit(LogCommand command) => Ask<CommandAccepted>(new Submit(command));

    public string Refusal(LogCommand command) => Ask<CommandRefused>(new Submit(command)).Reason;

    public T Ask<T>(object request)
    {
        object? reply = null;
        Hosts.First(host => host.IsOn).Daemon!.Ask(request, answer => reply = answer);
        Await(() => reply is not null, 30);
        Assert.True(reply is T, $"{reply}");
        return (T)reply!;
    }

    public void Run(double seconds) =>
        Assert.True(World.RunFor(TimeSpan.FromSeconds(seconds)), $"{World.Oracles.Violation}");

    public void Await(Func<bool> condition, double seconds) => Assert.True(
        World.RunUntil(condition, TimeSpan.FromSeconds(seconds)),
        $"{World.Oracles.Violation}\n{string.Join('\n', World.Trace.Tail.TakeLast(30))}");
}
