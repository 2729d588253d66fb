using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Devices.Drivers.Proxmox;
using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Tests.Drivers.Proxmox;

/// <summary>What the driver makes of the answers of Proxmox's code. They vary those of Proxmox 9.3.</summary>
[Trait("Tier", "Quick")]
public sealed class ProxmoxAnswersTests : IToolRunner, IDisposable
{
    private const string Queue = "ha\tha/crm_commands\t";
    private const string HaAnswer = $"""
        {Queue}migrate vm:999999999 a
        {Queue}relocate vm:999999999 a
        {Queue}stop vm:999999999 60
        {Queue}enable-node-maintenance a
        {Queue}disable-node-maintenance a
        ha_manager_lock
        ha_agent_a_lock
        """;

    private readonly TempFolder _folder = new();
    private readonly ProxmoxCluster _cluster;
    private readonly Dictionary<string, string> _answers = new() { ["unshare"] = HaAnswer };
    private int _calls;

    public ProxmoxAnswersTests()
    {
        _cluster = new(new ProxmoxHost(_folder.Path), this, TimeProvider.System);
        Write("etc/pve/.members", """{"nodename": "a"}""");
        Write("etc/pve/.vmlist", "{}");
        Write("usr/share/perl5/PVE/QemuServer.pm", "enter_systemd_scope");
    }

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("", "", "")]
    [InlineData("migrate vm", "move vm", "queues 'move vm:999999999 a', which AkkaHa does not understand")]
    [InlineData("relocate vm:999999999 a", "relocate a vm:999999999", "'ha-manager relocate")]
    [InlineData("999 60", "999 60000", "'ha-manager crm-command stop")]
    [InlineData("ha/crm_commands", "ha/queue", "queues its requests in ha/queue")]
    [InlineData($"{Queue}enable-node-maintenance a", "no such command", "cannot be tried: no such command")]
    [InlineData("ha_agent_a_lock", "ha_lrm_a_lock", "which are not the pinned ones")]
    public async Task A_changed_format_or_lock_is_a_failure(string old, string changed, string expected)
    {
        _answers["unshare"] = old == "" ? HaAnswer : HaAnswer.Replace(old, changed, StringComparison.Ordinal);

        var failures = await new ProxmoxInterfaces(_cluster.Host, this).FailuresAsync(await _cluster.ReadAsync());

        Assert.Contains(expected, string.Concat(failures), StringComparison.Ordinal);
        Assert.Equal(expected == "", failures.Count == 0);
    }

    [Fact]
    public async Task The_check_runs_again_whenever_a_module_changes()
    {
        Write("var/lib/dpkg/status", "");
        _answers["dpkg-query"] = "pve-manager\t9.3.1\npve-ha-manager\t99.0.0~1\n";
        var hook = new ProxmoxHook(_cluster.Host, new(_folder.Path, _folder.Path), "", this) { IsInstalled = false };
        var check = new UpgradeCheck(new("a"), _cluster, hook) { Interval = TimeSpan.FromMilliseconds(10) };
        Task<IReadOnlyList<Problem>> Reports(ProblemKind kind) =>
            Real.EventuallyAsync(() => check.Problems, all => all is [var one] && one.Kind == kind, kind.Name);
        using var stop = new CancellationTokenSource();

        var running = check.RunAsync(stop.Token);
        Assert.Contains("has pve-ha-manager 99.0.0~1,", (await Reports(ProblemKinds.PlatformUntested))[0].Text);
        Write("usr/share/perl5/PVE/QemuServer.pm", "");
        File.SetLastWriteTimeUtc(_folder["var/lib/dpkg/status"], DateTime.UnixEpoch);

        Assert.Contains("systemd scope", (await Reports(ProblemKinds.PlatformChanged))[0].Text);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
    }

    [Fact]
    public async Task Proxmox_is_asked_once_whether_a_storage_of_an_unknown_type_is_shared()
    {
        Write("etc/pve/storage.cfg", "nvmeof: fabric\nlvmthin: thin\n");
        Assert.Equal(("fabric", 0), (await Shared(), _calls));

        Write("etc/pve/storage.cfg", "nvmeof: fabric\nlvmthin: thin\narray: san\nflash: own\n");
        _answers["perl"] = "fabric\nsan\n";

        Assert.Equal(("fabric san", "fabric san", 1), (await Shared(), await Shared(), _calls));

        async Task<string> Shared() => string.Join(
            ' ', (await _cluster.ReadAsync()).Storages.Values.Where(s => s.IsShared).Select(s => s.Name).Order());
    }

    [Fact]
    public async Task Starts_wait_for_the_commit_of_the_network_and_ask_no_more_after_it()
    {
        var commit = new NetworkCommit(_cluster);
        _answers["systemctl"] = "137\n";
        Assert.True(await commit.IsPendingAsync());

        _answers["systemctl"] = "\n";

        Assert.Equal((false, false, 2), (await commit.IsPendingAsync(), await commit.IsPendingAsync(), _calls));
    }

    [Theory]
    [InlineData("vm:100", "import", true, false)]
    [InlineData("vm:100", "of-a-later-release", true, false)]
    [InlineData("vm:100", "backup", false, false)]
    [InlineData("vm:100", "suspended", false, false)]
    [InlineData("ct:100", "backup", false, true)]
    [InlineData("ct:100", "snapshot", false, false)]
    public void Only_a_lock_that_is_known_to_be_harmless_leaves_whole_disks(
        string guest, string name, bool mayBeIncomplete, bool mayBeMounted)
    {
        var config = new ProxmoxConfig(ResourceId.Parse(guest), "a", 1, ProxmoxFile.Guest([$"lock: {name}"]));

        Assert.Equal((mayBeIncomplete, mayBeMounted), (config.MayBeIncomplete, config.MayBeMounted));
    }

    Task<ToolResult> IToolRunner.RunAsync(ToolCommand command, CancellationToken cancellationToken)
    {
        _calls++;
        var output = _answers.GetValueOrDefault(Path.GetFileName(command.Program), "");
        return Task.FromResult(new ToolResult(new(0, null), false, output, "", TimeSpan.Zero));
    }

    private void Write(string name, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(_folder[name])!);
        _folder.Write(name, text);
    }
}
