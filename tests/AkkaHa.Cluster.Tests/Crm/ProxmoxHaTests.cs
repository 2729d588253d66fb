using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Akka.Actor;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.State;
using AkkaHa.Devices.Drivers.Proxmox;
using AkkaHa.Devices.Drivers.Proxmox.Ha;
using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Tests;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Tests.Crm;

/// <summary>All actors of one node as the HA manager of Assets/proxmox.py. Its guests have no processes.</summary>
[Trait("Tier", "System")]
[Collection(RealTimeCollection.Name)]
public sealed class ProxmoxHaTests : IAsyncLifetime
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);
    private static readonly ResourceId _vm = ResourceId.Vm(100);

    private readonly string _directory = Directory.CreateTempSubdirectory("akkaha-ha-").FullName;
    private readonly FakeVmHost _guests = new() { Drivers = [DriverDefinition.Proxmox] };
    private readonly ConcurrentQueue<Intervention> _history = [];
    private ChildProcess _pmxcfs = null!;
    private ActorSystem _system = null!;

    private ProxmoxHost Host => new($"{_directory}/a");

    public async Task InitializeAsync()
    {
        _pmxcfs = ChildProcess.Start(
            new("python3", [Path.Combine(AppContext.BaseDirectory, "Assets", "proxmox.py"), _directory]));
        await Until(() => File.Exists($"{_directory}/b/etc/pve/.vmlist"));
        var manager = new ProxmoxHaManager(new(Host, Real.Tools, TimeProvider.System));
        _system = SingleNode.Start(_directory, _guests, context => context with
        {
            PlatformHa = manager,
            OnIntervention = _history.Enqueue,
        });
        new HaLocks(Host).PinManager();
        await Until(() => Published("node_status", "a") == "online");
    }

    public async Task DisposeAsync()
    {
        await _system.Terminate();
        await _pmxcfs.Process.KillAndWaitAsync(_timeout, TimeProvider.System);
        _pmxcfs.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    [Fact]
    public async Task The_tools_of_Proxmox_control_a_guest_and_see_its_state()
    {
        Assert.True(new HaLocks(Host).IsAgentPinned("b"));
        await Run("ha-manager add vm:100");
        await Until(() => Published("service_status", "vm:100", "running") == "1");
        Assert.NotNull(Published("service_status", "vm:100", "uid"));

        // Proxmox's lock holds up the queue, and nothing else.
        Directory.CreateDirectory(Host.Etc + "/priv/lock/domain-ha");
        await File.WriteAllTextAsync(Host.Etc + "/ha/crm_commands", "teleport vm:100\n");
        await Until(async () => (await Problems()).Contains("domain-ha", StringComparison.Ordinal));
        Directory.Delete(Host.Etc + "/priv/lock/domain-ha");
        await Until(async () => (await Problems()).Contains("teleport", StringComparison.Ordinal));
        Assert.True(Assert.Single(_history) is { Kind: InterventionKind.Request, IsFailure: true });

        await Run("qm stop 100");
        await Until(() => Published("service_status", "vm:100", "state") == "stopped");
        Assert.Equal(("vm: 100\n\tstate stopped", ""), (Text("ha/resources.cfg"), Text("ha/crm_commands")));

        await Run("qm start 100");
        await Until(() => Published("service_status", "vm:100", "running") == "1");

        await Run("ha-manager crm-command node-maintenance enable a");
        await Until(() => Text("nodes/a/lrm_status").Contains("\"mode\":\"maintenance\"", StringComparison.Ordinal));
        await Run("ha-manager crm-command disarm-ha ignore");
        await Until(() => Published("disarm", "state") == "disarmed");
        await Run("ha-manager crm-command arm-ha");
        await Until(() => Published("disarm") is null);

        await Run("ha-manager remove vm:100");
        await Until(() => Published("service_status", "vm:100") is null);
        Assert.Equal(2, _guests.Calls.Count(call => call.StartsWith("start", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Commands_are_written_through_and_refused_without_the_quorum_of_Proxmox()
    {
        await Run("ha-manager add vm:100 --state stopped");
        await Until(() => Published("service_status", "vm:100", "state") == "stopped");

        Assert.IsType<CommandAccepted>(await Submit(new SetRequested(_vm, RequestedState.Started)));
        Assert.IsType<CommandAccepted>(await Submit(new SetShutdownPolicy(ShutdownPolicy.Freeze)));
        Assert.Equal("vm: 100\n\tstate started", Text("ha/resources.cfg"));
        Assert.Equal("ha: shutdown_policy=freeze", Text("datacenter.cfg"));
        await Until(() => Published("service_status", "vm:100", "running") == "1");

        await File.WriteAllTextAsync($"{_directory}/no-quorum", "");
        await Until(async () => (await Problems()).Contains("quorum", StringComparison.Ordinal));
        File.Move(Host.Etc + "/ha/resources.cfg", $"{_directory}/resources.cfg");
        Assert.IsType<CommandRefused>(await Submit(new SetRequested(_vm, RequestedState.Stopped)));
        Assert.IsType<CommandAccepted>(await Submit(new SetResource((await Guest()).Definition with { Priority = 3 })));
        File.Move($"{_directory}/resources.cfg", Host.Etc + "/ha/resources.cfg");
        File.Delete($"{_directory}/no-quorum");
        await Until(async () => !(await Problems()).Contains("quorum", StringComparison.Ordinal));

        // Once AkkaHa is no longer the manager, it keeps its guests and leaves the files alone.
        new HaLocks(Host).Unpin();
        await Until(async () => (await Problems()).Contains("switch-over", StringComparison.Ordinal));
        Assert.True(await Guest() is { IsWanted: true, Definition.Priority: 3 });
        Assert.IsType<CommandAccepted>(await Submit(new RemoveResource(_vm) { OptsOut = true }));
        Assert.Equal("vm: 100\n\tstate started", Text("ha/resources.cfg"));
    }

    private Task Until(Func<bool> condition) => Until(() => Task.FromResult(condition()));

    private async Task Until(Func<Task<bool>> condition)
    {
        using var timeout = new CancellationTokenSource(_timeout);
        while (!await condition())
        {
            if (timeout.IsCancellationRequested)
                Assert.Fail($"{Text("ha/manager_status")}\n{await Problems()}\n{string.Join(", ", _guests.Calls)}");
            await Task.Delay(50);
        }
    }

    private string Text(string name) => string.Join('\n', ProxmoxHost.Lines($"{Host.Etc}/{name}")).Trim();

    private string? Published(params string[] path) => Text("ha/manager_status") is { Length: > 0 } text
        ? path.Aggregate(JsonNode.Parse(text), (node, key) => node?[key])?.ToString()
        : null;

    private async Task Run(string line)
    {
        var words = line.Split(' ');
        var result = await Real.Tools.RunAsync(new ToolCommand(Host.Tool(words[0]), words[1..], _timeout));
        Assert.True(result.Succeeded, result.Error);
    }

    private Task<object> Ask(object request) =>
        _system.ActorSelection($"/user/{ActorNames.Gateway}").Ask<object>(request, _timeout);

    private Task<object> Submit(LogCommand command) => Ask(new Submit(command));

    private async Task<ResourceRecord> Guest() => ((ResourceReply)await Ask(new ResourceQuery(_vm))).Resources[0];

    private async Task<string> Problems() => await Ask(StatusRequest.Instance) is StatusReply status
        ? string.Join('\n', status.Findings.Select(problem => problem.Text))
        : "";
}
