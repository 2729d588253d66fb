using System.Net;
using System.Net.Sockets;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Libvirt;
using AkkaHa.Devices.Drivers.Libvirt.Checks;
using AkkaHa.Devices.Drivers.Libvirt.Domains;
using AkkaHa.Devices.Drivers.Libvirt.Rpc;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory.Libvirt;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Tests.Host.Hypervisors;
using AkkaHa.TestSupport;

namespace AkkaHa.Devices.Tests.Drivers.Libvirt.Checks;

/// <summary>The checks against a libvirt of their own. The drift test compares them with real starts.</summary>
[Requires("root", "libvirtd", "virsh", "qemu-system-x86_64")]
public sealed class HostCheckTests(LibvirtDaemons daemons) : IClassFixture<LibvirtDaemons>, IAsyncLifetime
{
    private const string Node = "checked";

    private readonly TempFolder _folder = new();
    private readonly List<ToolCommand> _commands = [];
    private Func<ToolCommand, ToolResult, ToolResult> _edit = (_, result) => result;
    private readonly List<PendingCall> _calls = [];
    private Func<RpcMessage, RpcMessage> _editActiveList = reply => reply;
    private EditedCalls? _libvirt;
    private HostCheck _check = null!;
    private LibvirtFiles _files = null!;
    private int _guests;

    public async Task InitializeAsync()
    {
        await daemons.ReadyAsync(Node);
        var settings = new LibvirtSettings(new NodeName(Node), daemons.UriOf(Node), _folder.Path);
        var tools = new EditedTools((command, result) =>
        {
            _commands.Add(command);
            return Task.FromResult(_edit(command, result));
        });
        _libvirt?.Dispose();
        _libvirt = new EditedCalls(settings.Uri, async call =>
        {
            _calls.Add(call);
            var reply = await call.SendAsync();
            return IsActiveList(call) ? _editActiveList(reply) : reply;
        });
        var client = new DomainClient(_libvirt.Api, new Virsh(settings.Uri, tools), Real.Patience);
        _files = new LibvirtFiles(settings);
        _check = new HostCheck(settings, client, _files, tools, _ => false, Real.Time);
    }

    public Task DisposeAsync()
    {
        _libvirt?.Dispose();
        _folder.Dispose();
        return Task.CompletedTask;
    }

    [Fact]
    public async Task A_network_needs_its_bridge_or_one_of_its_interfaces_and_its_portgroup()
    {
        await NetworkAsync("lan", "<forward mode='bridge'/><bridge name='lo'/><portgroup name='dmz'/>");
        await NetworkAsync("none", "<forward mode='bridge'><interface dev='no0'/><interface dev='no1'/></forward>");
        await NetworkAsync("one", "<forward mode='bridge'><interface dev='no0'/><interface dev='lo'/></forward>");
        Assert.Null(await ProblemAsync(Nic("network='lan' portgroup='dmz'") + Nic("network='one'")));
        Assert.Contains("the portgroup none", await ProblemAsync(Nic("network='lan' portgroup='none'")));
        Assert.True(_check.IsInDoubt(ResourceId.Vm(_guests)));

        _edit = (_, result) => result with { Output = result.Output.Replace("name='lo'", "name='gone0'") };
        var problem = await ProblemAsync(Nic("network='lan'") + Nic("network='none'"));

        Assert.False(_check.IsInDoubt(ResourceId.Vm(_guests)));
        Assert.Contains("the bridge gone0 of the network lan", problem);
        Assert.Contains("the interface no0 of the network none", problem);
    }

    [Fact]
    public async Task A_filter_needs_the_filters_that_it_references()
    {
        const string Filtered = "<interface type='ethernet'><filterref filter='outer'/></interface>";
        await VirshAsync("nwfilter-define", "<filter name='outer'><filterref filter='inner'/></filter>");
        Assert.Contains("the filter inner", await ProblemAsync(Filtered));

        await VirshAsync("nwfilter-define", "<filter name='inner'/>");

        Assert.Null(await ProblemAsync(Filtered));
    }

    [Fact]
    public async Task A_port_or_tap_name_that_is_taken_counts_unless_libvirt_runs_the_guest()
    {
        var port = Ports.Free();
        using var other = new TcpListener(IPAddress.Loopback, port);
        other.Start();
        var guest = Guest(
            $"<graphics type='vnc' port='{port}'/><interface type='ethernet'><target dev='lo'/></interface>");

        var problem = (await _check.RunAsync([guest], default))[guest.Id];

        Assert.Contains($"the port 127.0.0.1:{port}", problem);
        Assert.Contains("the name lo", problem);
        Assert.Null(await ProblemAsync($"<graphics type='vnc' port='{port}' listen='127.0.0.2'/>"));
        _editActiveList = reply => reply with { Body = new XdrWriter().Int(1).Domain(guest.Uuid).ToArray() };
        Assert.Empty(await _check.RunAsync([guest], default));
    }

    [Fact]
    public async Task The_port_of_a_guest_that_exits_during_the_check_is_no_conflict()
    {
        var port = Ports.Free();
        using var guest = new TcpListener(IPAddress.Loopback, port);
        guest.Start();
        _editActiveList = reply =>
        {
            guest.Stop();
            return reply;
        };

        Assert.Null(await ProblemAsync($"<graphics type='vnc' port='{port}'/>"));
        Assert.Contains(_calls, IsActiveList);
    }

    [Fact]
    public async Task A_missing_directory_counts_unless_a_hook_of_the_administrator_may_create_it()
    {
        const string Serial = "<serial type='file'><source path='/no/logs/web'/></serial>";
        var hooks = Directory.CreateDirectory(_files.Local("/etc/libvirt/hooks/qemu.d")).Parent!;
        File.Copy(_folder.Script("hook", ""), _files.Local(LibvirtHook.DefaultPath));
        var withGuard = await ProblemAsync(Serial);
        File.Copy(_folder["hook"], $"{hooks.FullName}/qemu");
        var withHook = await ProblemAsync(Serial);
        hooks.Delete(recursive: true);

        Assert.Equal("<serial> needs /no/logs (create the directory)", withGuard);
        Assert.Null(withHook);
    }

    [Fact]
    public async Task What_libvirt_refuses_is_reported_unless_it_refuses_every_domain()
    {
        Assert.Contains("vbox", await ProblemAsync("<video><model type='vbox'/></video>"));

        await InitializeAsync();
        _edit = (command, result) => IsDryRun(command) ? result with { IsOutputTooLong = true } : result;

        Assert.Null(await ProblemAsync("<video><model type='vbox'/></video>"));
    }

    [Fact]
    public async Task QEMU_is_asked_for_the_model_of_a_NIC_whose_script_does_not_run()
    {
        var script = _folder.Script("up", $"touch {_folder["ran"]}");

        var problem = await ProblemAsync($"""
            <interface type='ethernet'><script path='{script}'/><model type='e9999'/><address type='pci'/></interface>
            """);

        Assert.False(File.Exists(_folder["ran"]));
        Assert.StartsWith("QEMU lacks the device e9999", problem);
    }

    [Fact]
    public async Task Many_domains_cost_as_many_processes_as_one_and_a_dry_run_is_repeated_only_after_a_change()
    {
        await NetworkAsync("many", "<forward mode='bridge'/><bridge name='lo'/>");
        var volumes = Enumerable.Range(0, 20).Select(n => Path.GetFileName(_folder.Write($"disk{n}", ""))).ToList();
        await VirshAsync(
            "pool-create", $"<pool type='dir'><name>many</name><target><path>{_folder.Path}</path></target></pool>");
        var guests = volumes.ConvertAll(volume => Guest(Nic("network='many'") + $"""
            <disk type='volume'><source pool='many' volume='{volume}'/><target dev='vda'/></disk>
            <disk type='file'><source file='{_folder[volume]}'/><target dev='vdb'/></disk>
            """));
        async Task<(int All, int DryRuns)> CostAsync(int count)
        {
            _commands.Clear();
            _calls.Clear();
            Assert.Empty(await _check.RunAsync(guests.Take(count), default));
            return (_commands.Count + _calls.Count, _commands.Count(IsDryRun));
        }

        Assert.Equal(1, (await CostAsync(guests.Count)).DryRuns);
        Assert.Equal((5, 0), await CostAsync(1));
        Assert.Equal((5, 0), await CostAsync(guests.Count));
        await VirshAsync("secret-define", "<secret/>");
        Assert.Equal(1, (await CostAsync(guests.Count)).DryRuns);
    }

    [Fact]
    public async Task A_guest_with_a_hardware_record_is_checked_as_the_domain_that_it_becomes()
    {
        var fit = new VmDefinition(ResourceId.Vm(1), Guid.NewGuid(), [new(_folder.Write("disk", ""))])
        {
            HasAgent = true,
        };
        var bridged = fit with { Id = ResourceId.Vm(2), Nics = [new("nobr0", "52:54:00:00:00:01")] };
        var refused = fit with { Id = ResourceId.Vm(3), ExtraArguments = ["-usb"] };

        var found = await _check.RunAsync([fit, bridged, refused], default);

        Assert.Null(found.GetValueOrDefault(fit.Id));
        Assert.Contains("the bridge nobr0", found[bridged.Id]);
        Assert.Contains("extra QEMU arguments", found[refused.Id]);
    }

    private static bool IsDryRun(ToolCommand command) => command.Arguments.Contains("domxml-to-native");

    private static bool IsActiveList(PendingCall call) => call.Procedure == Procedure.ListDomains && call.Flags == 1;

    private static string Nic(string source) => $"<interface type='network'><source {source}/></interface>";

    private VmDefinition Guest(string devices)
    {
        var (number, uuid) = (++_guests, Guid.NewGuid());
        var xml = $"<domain type='qemu'><name>web{number}</name><uuid>{uuid}</uuid><memory>16384</memory>"
            + $"<os><type arch='x86_64' machine='pc'>hvm</type></os><devices>{devices}</devices></domain>";
        return new VmDefinition(ResourceId.Vm(number), uuid, [])
        {
            Driver = new DriverDefinition(DomainBundle.Driver)
            {
                Version = DomainBundle.Version,
                Content = new DomainBundle(xml, [], [], [], [], HadAutostart: false).Encode(),
                Source = Real.Pve1,
            },
        };
    }

    private async Task<string?> ProblemAsync(string devices) =>
        (await _check.RunAsync([Guest(devices)], default)).Values.SingleOrDefault();

    private Task<ToolResult> NetworkAsync(string name, string content) =>
        VirshAsync("net-create", $"<network><name>{name}</name>{content}</network>");

    private Task<ToolResult> VirshAsync(string command, string xml) =>
        Real.RunAsync("virsh", "-c", daemons.UriOf(Node), command, _folder.Write("xml", xml));
}
