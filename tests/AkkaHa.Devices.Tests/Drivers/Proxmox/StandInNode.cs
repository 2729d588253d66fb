using System.Threading.Channels;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Proxmox;
using AkkaHa.Devices.Host.Guard;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Tests.Drivers.Proxmox;

/// <summary>The driver on one node of Assets/proxmox.py.</summary>
internal sealed class StandInNode : IAsyncDisposable
{
    public static readonly VmDefinition Vm = Guest("vm:100");
    public static readonly VmDefinition Container = Guest("ct:200");
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    private readonly Channel<GuestExit> _exits = Channel.CreateUnbounded<GuestExit>();

    public StandInNode(
        string cluster, string name, bool hasGuard = true, string? network = null, string program = "/bin/false")
    {
        Host = new($"{cluster}/{name}");
        Files = new(Host.Root, Host.Root + "/run");
        Hook = new(Host, Files, program, Real.Tools) { IsInstalled = hasGuard };
        Driver = new(new(name), Files.RunDirectory, Host, Hook, Real.Tools, TimeProvider.System)
        {
            MigrationNetwork = network,
        };
        Driver.Watch(exit => _exits.Writer.TryWrite(exit));
        Driver.Know([GuestTraits.Of(Vm), GuestTraits.Of(Container)]);
    }

    public ProxmoxHost Host { get; }

    public GuardFiles Files { get; }

    public ProxmoxHook Hook { get; }

    public ProxmoxHypervisor Driver { get; }

    public ISharedDefinitions Platform => (ISharedDefinitions)Driver.Definitions;

    public int Exits => _exits.Reader.Count;

    public async Task<RunningGuest?> ListedVm() => (await Driver.ListAsync()).FirstOrDefault(each => each.Id == Vm.Id);

    public async Task<GuestExitReason> NextExit() => (await _exits.Reader.ReadAsync().AsTask().WaitAsync(Timeout)).Reason;

    public Task<StartOutcome> Start(VmDefinition? guest = null) => Driver.SpawnPausedAsync(guest ?? Vm, Token.None);

    public Task<RunningGuest?> Search(VmDefinition guest) => Driver.SearchAsync(guest, isPlaced: false);

    public Task<string> Qm(string line, int code = 0) => Run("qm", line, code);

    public Task<string> Pct(string line, int code = 0) => Run("pct", line, code);

    public ValueTask DisposeAsync()
    {
        new ProxmoxProcesses(Host).Kill(Vm.Id, sparesMonitor: false);
        new ProxmoxProcesses(Host).Kill(Container.Id, sparesMonitor: false);
        return Driver.DisposeAsync();
    }

    private async Task<string> Run(string tool, string line, int code)
    {
        var result = await Real.Tools.RunAsync(new ToolCommand(Host.Tool(tool), line.Split(' '), Timeout));
        Assert.True(result.Exit.Code == code, $"{result.Exit}: {result.Error}");
        return result.Error;
    }

    private static VmDefinition Guest(string id) => new(ResourceId.Parse(id), ProxmoxHost.UuidOf(ResourceId.Parse(id)), []);
}
