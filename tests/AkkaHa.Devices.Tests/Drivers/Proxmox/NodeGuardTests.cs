using System.Collections.Concurrent;
using System.Globalization;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Starts;
using AkkaHa.Devices.Drivers.Proxmox;
using AkkaHa.Devices.Host.Guard;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Tests.Drivers.Proxmox;

/// <summary>The guard outside the guests' configurations. The test plays the daemon and the hook's program.</summary>
[Requires("python3", "qemu-system-x86_64")]
public sealed class NodeGuardTests : StandInCluster
{
    private const string Guard = "local:snippets/akkaha-guard";
    private const string Own = "local:snippets/own";

    // Hands its call to the test, and waits for the verdict.
    private const string Program = """
        #!/bin/sh
        cd "${0%/*}"
        [ "$5" != probe ] || exit 0
        echo "$5 $6 $LXC_NAME" >call.new && mv call.new call
        until [ -e verdict ]; do [ -e "$0" ] || exit 1; sleep 0.05; done
        code="$(cat verdict)"; rm verdict; exit "$code"
        """;

    private static readonly GuardEntry[] _list =
        [new(_vm, StandInNode.Vm.Uuid, []), new(_ct, StandInNode.Container.Uuid, [])];

    private readonly ConcurrentQueue<string> _requests = new();

    [Fact]
    public async Task A_running_container_loses_its_hookscript_only_once_every_node_has_the_hook()
    {
        await _a.Pct($"set 200 --hookscript {Guard}+local+own");
        Assert.True((await _a.Start(StandInNode.Container)).Runs);
        var process = new ProxmoxProcesses(_a.Host).Find(_ct)!.Id;
        await Install(_a);
        _folder.Write("b/offline", "");
        await Until(() => !ProxmoxView.Read(_a.Host).Online.ContainsKey("b"));

        Assert.StartsWith(Guard, await HookscriptAfterSync(_a, _ct), StringComparison.Ordinal);

        await Install(_b);
        Assert.Equal(Own, await HookscriptAfterSync(_a, _ct));
        Assert.Equal(process, new ProxmoxProcesses(_a.Host).Find(_ct)!.Id);
        await _a.Pct("start 200", 255);
    }

    [Theory]
    [InlineData("qm start 100", "start vm:100", "AkkaHa manages 100 as vm:100 and refuses to run it here. No.")]
    [InlineData("pct start 200", "start ct:200", "AkkaHa manages 200 as ct:200 and refuses to run it here. No.")]
    [InlineData("qm start 100 --migratedfrom a", "migrate vm:100", "QEMU: AkkaHa manages 100")]
    [InlineData("qm long-backup 100", "backup vm:100", "AkkaHa manages 100")]
    [InlineData("qm start 100 --at-boot", null, "AkkaHa decides when vm:100 starts")]
    [InlineData("pct start 200 --at-boot", null, "AkkaHa decides when ct:200 starts")]
    public async Task A_refusal_stops_the_start_and_reaches_its_task(string command, string? request, string printed)
    {
        await using var node = Node(command.Contains("--migratedfrom", StringComparison.Ordinal) ? "b" : "a");
        using var daemon = Daemon(node, "No.");
        await Install(node);

        var line = command.Split(' ', 2);
        var start = line[0] == "qm" ? node.Qm(line[1], 255) : node.Pct(line[1], 255);
        await Answer(node);

        Assert.StartsWith(printed, await start, StringComparison.Ordinal);
        Assert.Equal(request is null ? [] : [request], _requests);
        Assert.Empty(await node.Driver.ListAsync());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_permitted_start_is_pending_until_the_guest_has_a_process(bool isVm)
    {
        await using var node = Node("a");
        using var daemon = Daemon(node, null);
        await Install(node);
        var pending = new PendingStarts(node.Files.RunDirectory);

        var start = isVm ? node.Qm("start 100") : node.Pct("start 200");
        await Answer(node, beforeVerdict: () => Assert.Single(pending.List()));
        await start;

        Assert.Empty(pending.List());
        // LXC's starter lives as long as the container, so the record itself must be gone.
        Assert.True(isVm || Directory.GetFiles(pending.DirectoryPath).Length == 0);
        Assert.Single(await node.Driver.ListAsync());
    }

    [Fact]
    public async Task A_start_names_the_disks_that_the_list_gives_only_to_other_guests()
    {
        await using var node = Node("a");
        using var daemon = Daemon(node, "No.");
        var found = await node.Driver.FindAsync(new HashSet<Guid>());
        var disk = found.Single(guest => guest.Definition.Id == _vm).Definition.Disks[0].Path;
        await Install(node, [_list[0], _list[1] with { Disks = [disk] }]);

        var start = node.Qm("start 100", 255);
        await Answer(node);
        await start;

        Assert.Equal($"start vm:100 {Uri.EscapeDataString(disk)}", Assert.Single(_requests));
    }

    [Fact]
    public async Task A_reboot_inside_a_container_is_checked_too()
    {
        Assert.True((await _a.Start(StandInNode.Container)).Runs);
        await Install(_a);
        _folder.Write("unit-restarted", "");

        await _a.Pct("reboot-inside 200", 255);
    }

    [Fact]
    public async Task An_added_guest_keeps_its_configuration_and_going_in_removes_the_hookscript_of_0_5_0()
    {
        await _a.Driver.HandOverAsync(StandInNode.Vm.Uuid, HandOverStep.Hold);
        Assert.Null(await HookscriptAfterSync(_a, _vm));
        Assert.Equal(["ide0"], Config(_vm).Keys.Keys);
        await _a.Qm($"set 100 --hookscript {Guard}");
        Assert.Equal(Guard, await HookscriptAfterSync(_a, _vm));

        new HaLocks(_a.Host).PinManager();

        Assert.Null(await HookscriptAfterSync(_a, _vm));
    }

    [Fact]
    public async Task An_unmanaged_guest_starts_after_a_boot_without_the_list()
    {
        await using var node = Node("a");
        var files = new GuardFiles(_folder.Path, _folder["run"]);
        files.WriteList(_list);
        Directory.Delete(files.RunDirectory, recursive: true);

        Assert.False(files.IsListCurrent);
        Assert.Null(await ProxmoxHook.CheckAsync(node.Host, files, "999", Environment.ProcessId, _ => null));
    }

    [Fact]
    public async Task A_removed_guest_starts_unchecked_and_the_setting_off_leaves_no_file()
    {
        await using var node = Node("a");
        await Install(node);
        await Install(node, []);
        Assert.False(Directory.Exists(node.Host.Root + "/etc/systemd/system/100.scope.d"));
        await node.Qm("start 100");
        await node.Pct("start 200");

        await using var off = new StandInNode(_folder.Path, "a", hasGuard: false);
        await Until(async () => await off.Hook.CoverAsync(_list, default) is null && Marks(off).Count == 0);

        Assert.Empty(GuardFilesOf(off));
    }

    [Fact]
    public async Task The_package_removes_every_file_of_the_guard()
    {
        await using var node = Node("a");
        await Install(node);
        var script = (await File.ReadAllTextAsync(Path.Combine(AppContext.BaseDirectory, "Assets", "postrm")))
            .Replace(" /", $" {node.Host.Root}/", StringComparison.Ordinal)
            .Replace("nft delete", "true", StringComparison.Ordinal);
        Assert.NotEmpty(GuardFilesOf(node));

        var removal = await Real.Tools.RunAsync(
            new ToolCommand("sh", ["-c", script, "-", "remove"], StandInNode.Timeout));

        Assert.True(removal.Succeeded, removal.Error);
        Assert.Empty(GuardFilesOf(node));
    }

    [Theory]
    [InlineData("loaded-units", "systemd-run has started a probe")]
    [InlineData("usr/share/lxc/config/common.conf.d/00-akkaha.conf", "lxc-start was not stopped")]
    public async Task Doctor_finds_a_guard_that_does_not_veto(string lost, string text)
    {
        await using var node = Node("a");
        using var daemon = Daemon(node, null);
        await Install(node);
        Assert.False((await node.Hook.StatusAsync()).IsProblem);

        File.Delete($"{node.Host.Root}/{lost}");

        var finding = await node.Hook.StatusAsync();
        Assert.True(finding.IsProblem);
        Assert.Contains(text, finding.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_whose_systemd_does_not_reload_withdraws_its_mark_and_tries_again()
    {
        await using var node = Node("a");
        await Install(node, []);
        _folder.Write("a/reload-fails", "");

        await Until(async () => await node.Hook.CoverAsync(_list, default) is not null && Marks(node).Count == 0);
        File.Delete(_folder["a/reload-fails"]);
        await Install(node);

        Assert.Contains("100.scope.d", (await File.ReadAllTextAsync(_folder["a/loaded-units"])).Split(' '));
    }

    private static HashSet<ResourceKind> Marks(StandInNode node) =>
        GuardMarks.OfAll(node.Host, [Path.GetFileName(node.Host.Root)]);

    private static List<string> GuardFilesOf(StandInNode node) =>
    [
        .. Directory.GetFileSystemEntries(node.Host.Root + "/usr", "*akkaha*", SearchOption.AllDirectories),
        .. Directory.GetFileSystemEntries(node.Host.Root + "/etc/systemd/system"),
    ];

    /// <summary>Does what the daemon's polls do, until the node has published its mark.</summary>
    private static async Task Install(StandInNode node, GuardEntry[]? list = null)
    {
        node.Files.WriteList(list ??= _list);
        Assert.Null(await node.Hook.CoverAsync(list, default));
        await node.Hook.FireAsync(default);
        await Until(async () =>
            await node.Hook.CoverAsync(list, default) is null && Marks(node).Count == 2);
    }

    private StandInNode Node(string name)
    {
        HookFile.Write(_folder["akkaha"], Program, isExecutable: true);
        return new(_folder.Path, name, program: _folder["akkaha"]);
    }

    private GuardSocket Daemon(StandInNode node, string? refusal) => new(node.Files.Socket, request =>
    {
        _requests.Enqueue(request);
        return Task.FromResult(refusal);
    });

    private async Task Answer(StandInNode node, Action? beforeVerdict = null)
    {
        await Until(() => File.Exists(_folder["call"]));
        var call = (await File.ReadAllTextAsync(_folder["call"])).TrimEnd('\n').Split(' ');
        var refusal = await ProxmoxHook.CheckAsync(
            node.Host, node.Files, call[0], int.Parse(call[1], CultureInfo.InvariantCulture),
            name => name == "LXC_NAME" && call[2].Length > 0 ? call[2] : null);
        beforeVerdict?.Invoke();
        AtomicFile.Write(_folder["verdict"], refusal is null ? "0" : "1");
    }

    private async Task<string?> HookscriptAfterSync(StandInNode node, ResourceId id)
    {
        // It also refreshes the driver's view.
        var found = await node.Driver.FindAsync(new HashSet<Guid>());
        var definition = found.Single(guest => guest.Definition.Id == id).Definition;
        node.Platform.Know([definition]);
        await node.Platform.DefineAsync(definition, default);
        await node.Platform.ReleaseAsync([], default);
        return Config(id).Hookscript;
    }
}
