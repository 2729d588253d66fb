using System.Collections.Immutable;
using System.Threading.Channels;
using Akka.Actor;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Storage;
using AkkaHa.Devices.Tests;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Tests.Crm;

[Collection(RealTimeCollection.Name)]
public sealed class DiskInspectionsTests : IAsyncLifetime, IDiskSight
{
    private sealed record Inspection(List<string> Disks, List<string> Added, TaskCompletionSource<DiskSights> Result);

    private sealed class Asker : ReceiveActor
    {
        public Asker(TaskCompletionSource<object> answer) =>
            ReceiveAny(message => _ = message is CommandPending || answer.TrySetResult(message));
    }

    private readonly string _directory = Directory.CreateTempSubdirectory("akkaha-disks-").FullName;
    private readonly Channel<Inspection> _inspections = Channel.CreateUnbounded<Inspection>();
    private ActorSystem _system = null!;
    private TimeSpan _gatewayTimeout;

    public async Task InitializeAsync()
    {
        _system = SingleNode.Start(_directory, new FakeVmHost(), context =>
        {
            _gatewayTimeout = context.Times.AuthorityTtl + context.Times.StatusTimeout;
            return context with { DiskSight = this };
        });
        await Real.EventuallyAsync(
            () => Ask(ActorNames.Gateway, StatusRequest.Instance),
            answer => answer is StatusReply { IsStale: false, Nodes: [{ Condition: "online" }] },
            "a CRM");
    }

    public async Task DisposeAsync()
    {
        await _system.Terminate();
        Directory.Delete(_directory, recursive: true);
    }

    [Fact]
    public async Task Commands_that_arrive_during_an_inspection_share_the_next_and_are_compared_with_each_other()
    {
        var first = Add(1);
        var running = await NextAsync();
        Task<object>[] later = [Add(2), Add(3), Add(4)];
        // The CRM answers in order, so it has those commands by now.
        await Ask(ActorNames.CrmCommands, new ResourceQuery(null));
        running.Result.SetResult(DiskSights.None);

        var shared = await NextAsync();
        shared.Result.SetResult(OneFile("/vm-2.raw", "/vm-4.raw"));

        Assert.IsType<CommandAccepted>(await first);
        Assert.Equal(["/vm-2.raw", "/vm-3.raw", "/vm-4.raw"], shared.Added);
        Assert.Equal([.. shared.Added, "/vm-1.raw"], shared.Disks);
        Assert.IsType<CommandAccepted>(await later[0]);
        Assert.IsType<CommandAccepted>(await later[1]);
        Assert.Contains("belongs to vm:2", Assert.IsType<CommandRefused>(await later[2]).Reason);
        Assert.Equal(0, _inspections.Reader.Count);
    }

    [Fact]
    public async Task A_gateway_waits_for_an_inspection_that_outlasts_its_timeout()
    {
        var running = Ask(ActorNames.Gateway, Addition(1));
        var slow = await NextAsync();
        var waiting = Ask(ActorNames.Gateway, Addition(2));

        await Task.Delay(_gatewayTimeout + TimeSpan.FromSeconds(1));
        slow.Result.SetResult(DiskSights.None);
        (await NextAsync()).Result.SetResult(DiskSights.None);

        Assert.IsType<CommandAccepted>(await running);
        Assert.IsType<CommandAccepted>(await waiting);
    }

    Task<DiskSights> IDiskSight.LookAsync(IReadOnlyCollection<DiskUse> disks, IReadOnlyCollection<DiskUse>? added)
    {
        var inspection = new Inspection(Paths(disks), Paths(added ?? disks), new());
        _inspections.Writer.TryWrite(inspection);
        return inspection.Result.Task;

        static List<string> Paths(IEnumerable<DiskUse> uses) => [.. uses.Select(use => use.Disk.Path)];
    }

    private static DiskSights OneFile(params string[] paths) =>
        new(paths.ToDictionary(path => path, _ => ImmutableArray.Create(new DiskIdentity("file 8:1/12", []))));

    private Task<Inspection> NextAsync() => _inspections.Reader.ReadAsync().AsTask().WaitAsync(Real.Patience);

    private static Submit Addition(int number) => new(new AddResource(TestNode.Vm(number), RequestedState.Stopped));

    // A gateway would not keep the order of these commands.
    private Task<object> Add(int number)
    {
        var answer = new TaskCompletionSource<object>(TaskCreationOptions.RunContinuationsAsynchronously);
        var asker = _system.ActorOf(Props.Create(() => new Asker(answer)));
        _system.ActorSelection($"/user/{ActorNames.CrmCommands}").Tell(Addition(number), asker);
        return answer.Task.WaitAsync(Real.Patience);
    }

    private Task<object> Ask(string actor, object request) =>
        _system.ActorSelection($"/user/{actor}").Ask<object>(request, Real.Patience);
}
