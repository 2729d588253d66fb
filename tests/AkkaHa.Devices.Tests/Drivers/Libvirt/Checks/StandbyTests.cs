using System.Text;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Libvirt;
using AkkaHa.Devices.Drivers.Libvirt.Checks;
using AkkaHa.Devices.Drivers.Libvirt.Domains;
using AkkaHa.Devices.Drivers.Libvirt.Rpc;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory.Libvirt;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;
using AkkaHa.TestSupport;

namespace AkkaHa.Devices.Tests.Drivers.Libvirt.Checks;

/// <summary>Trials and doubts, compared with real starts on a libvirt that logs through virtlogd.</summary>
[Requires("root", "libvirtd", "virtlogd", "virsh", "qemu-system-x86_64", "qemu-storage-daemon", "prlimit")]
public sealed class StandbyTests(LibvirtDaemons daemons) : IClassFixture<LibvirtDaemons>, IAsyncLifetime
{
    private const string Node = "standby";
    private const string Images = "/var/lib/libvirt/images";
    private const string Unlabelled = "<seclabel model='dac' relabel='no'/>";
    private const string Unprivileged =
        "<seclabel type='static' model='dac' relabel='yes'><label>+64055:+64055</label></seclabel>";

    private readonly TempFolder _folder = new();
    private EditedCalls _libvirt = null!;
    private HostCheck _check = null!;
    private LibvirtFiles _files = null!;

    private LibvirtTrial Trial => _check.Trial;

    public async Task InitializeAsync()
    {
        daemons.Prepare(Node, "sed -i 's/^stdio_handler.*/namespaces = []/' /etc/libvirt/qemu.conf");
        await daemons.ReadyAsync(Node);
        var settings = new LibvirtSettings(new NodeName(Node), daemons.UriOf(Node), _folder.Path);
        _libvirt = new EditedCalls(settings.Uri);
        _files = new LibvirtFiles(settings);
        var client = new DomainClient(_libvirt.Api, new Virsh(settings.Uri, Real.Tools), Real.Patience);
        _check = new HostCheck(settings, client, _files, Real.Tools, _ => false, Real.Time);
        await OnHostAsync($"rm -rf {Images}; mkdir -m 755 {Images}");
        await StartLogDaemonAsync();
    }

    public async Task DisposeAsync()
    {
        await KillLogDaemonAsync();
        Trial.Dispose();
        _libvirt.Dispose();
        _folder.Dispose();
    }

    private ChildProcess? LogDaemon { get; set; }

    [Fact]
    public async Task A_trial_fails_while_the_log_daemon_is_down_and_the_cheap_checks_show_each_change()
    {
        Assert.Null(await Trial.RunAsync(default));
        Assert.Equal("", (await OnHostAsync($"virsh -qc '{daemons.UriOf(Node)}' list --all")).Output.Trim());
        var healthy = Trial.Conditions();

        await KillLogDaemonAsync();

        Assert.NotEqual(healthy, Trial.Conditions());
        Assert.Contains("virtlogd", await Trial.RunAsync(default));
        await StartLogDaemonAsync();
        Assert.Null(await Trial.RunAsync(default));
    }

    [Fact]
    public async Task A_log_daemon_that_hangs_is_told_from_one_that_answers()
    {
        using var watch = new LogDaemonWatch();
        string Poll() => watch.Poll(_files.Local("/run/libvirt/virtlogd-sock"));
        Assert.Equal("up", Poll());
        await Real.EventuallyAsync(Poll, state => state == "up", "the answer to a ping");

        await Real.FreezeAsync(LogDaemon!.Process.Id);

        Poll();
        Assert.Equal("silent", Poll());
    }

    [Fact]
    public async Task A_libvirt_that_answers_but_has_no_descriptors_fails_its_trial()
    {
        Assert.Null(await Trial.RunAsync(default));
        var (healthy, pid) = (Trial.Conditions().Split(' ')[^2], $"--pid={daemons.ProcessOf(Node)}");
        var open = Directory.GetFileSystemEntries($"/proc/{daemons.ProcessOf(Node)}/fd").Length;

        // A start needs more than eight. With none at all, libvirt cannot read its cache of capabilities, and aborts.
        await Real.RunAsync("prlimit", pid, $"--nofile={open + 4}:");
        var (conditions, failure) = (Trial.Conditions().Split(' ')[^2], await Trial.RunAsync(default));
        await Real.RunAsync("prlimit", pid, "--nofile=1024:");

        Assert.NotEqual(healthy, conditions);
        Assert.NotNull(failure);
        Assert.Null(await Trial.RunAsync(default));
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public async Task A_libvirt_that_answers_but_drops_each_start_fails_its_trial(int drops, bool passes)
    {
        var settings = new LibvirtSettings(new NodeName(Node), daemons.UriOf(Node), _folder.Path);
        using var libvirt = new EditedCalls(settings.Uri, call => call.Procedure == Procedure.Create && drops-- > 0
            ? throw new IOException("it has closed the connection")
            : call.SendAsync());
        using var trial = new LibvirtTrial(settings, libvirt.Api, _files);

        Assert.Equal(passes, await trial.RunAsync(default) is null);
    }

    [Theory]
    [InlineData("mount -t tmpfs -o size=4k full /var/lib/libvirt/qemu; head -c 4k /dev/zero >/var/lib/libvirt/qemu/a")]
    [InlineData("mount -t tmpfs -o ro fixed /var/lib/libvirt/qemu")]
    public async Task A_full_or_read_only_directory_is_found(string damage)
    {
        string[] Unwritable() => [.. Trial.Directories().Select(WriteProbe.Failure).OfType<string>()];
        var written = File.GetLastWriteTimeUtc(_files.Local(_files.Statuses));
        Assert.Empty(Unwritable());

        await OnHostAsync(damage);
        var found = Unwritable();
        await OnHostAsync("umount /var/lib/libvirt/qemu");

        Assert.Contains("/var/lib/libvirt/qemu cannot be written", Assert.Single(found));
        Assert.Equal(written, File.GetLastWriteTimeUtc(_files.Local(_files.Statuses)));
    }

    [Theory]
    [InlineData("<cputune><vcpupin vcpu='0' cpuset='0-900'/><emulatorpin cpuset='0,900'/></cputune>", true)]
    [InlineData("<cputune><vcpupin vcpu='0' cpuset='900'/></cputune>", false)]
    [InlineData(
        "<cpu><numa><cell cpus='0' memory='32768'/></numa></cpu>"
            + "<numatune><memnode cellid='0' mode='strict' nodeset='0,37'/></numatune>",
        false)]
    [InlineData("<cpu mode='custom' check='partial'><model>Nehalem</model></cpu>", true)]
    [InlineData("<cpu mode='custom' check='partial'><model>Skylake-Server</model></cpu>", false)]
    public async Task A_machine_is_refused_only_if_it_does_not_start(string elements, bool starts) =>
        Assert.Equal(starts, await CompareAsync("", elements));

    [Theory]
    [InlineData("chmod 600 disk", "", true)]
    [InlineData("chmod 600 disk", Unlabelled, false)]
    [InlineData("chmod 660 disk; chgrp 64055 disk", Unlabelled, true)]
    [InlineData("chmod 444 disk", "", false)]
    [InlineData("chmod 700 .", "", false)]
    [InlineData("mkdir -m 700 base; mv disk base; qemu-img create -f qcow2 -F qcow2 -b base/disk disk", "", false)]
    [InlineData("mv disk base; chmod 444 base; qemu-img create -f qcow2 -F qcow2 -b base disk", "", true)]
    public async Task A_disk_is_refused_only_if_QEMUs_user_cannot_open_it(string change, string label, bool starts)
    {
        await OnHostAsync($"cd {Images}; qemu-img create -f qcow2 disk 1M; {change}");

        Assert.Equal(starts, await CompareAsync(Disk("qcow2", label), Unprivileged));
    }

    [Theory]
    [InlineData("raw", "-f luks -o key-secret=key,iter-time=10", "private='yes'")]
    [InlineData(
        "qcow2", "-f qcow2 -o encrypt.format=luks,encrypt.key-secret=key,encrypt.iter-time=10", "ephemeral='yes'")]
    public async Task A_disk_is_refused_while_its_secret_or_its_passphrase_is_another(
        string type, string format, string kind)
    {
        var uuid = Guid.NewGuid();
        var disk = Disk(type, $"<encryption format='luks'><secret type='passphrase' uuid='{uuid}'/></encryption>");

        // QEMU's benchmark of the key derivation fails if it ends within one tick of the CPU clock.
        Task EncryptAsync(string value) =>
            OnHostAsync(
                $"until qemu-img create --object secret,id=key,data={value} {format} {Images}/disk 1M; do :; done");
        await VirshAsync("secret-define", _folder.Write("xml", $"<secret {kind}><uuid>{uuid}</uuid></secret>"));
        await EncryptAsync("right");

        await SetSecretAsync(uuid, "wrong");
        Assert.False(await CompareAsync(disk));
        await SetSecretAsync(uuid, "right");
        Assert.True(await CompareAsync(disk));
        await EncryptAsync("new");
        Assert.False(await CompareAsync(disk));
    }

    [Fact]
    [Requires("tgtd")]
    public async Task A_network_disk_is_refused_while_its_server_refuses_the_login()
    {
        var (port, socket, uuid) = (Ports.Free(), $"TGT_IPC_SOCKET={_folder["socket"]}", Guid.NewGuid());
        using var target = ChildProcess.Start(
            new("env", [socket, "tgtd", "-f", "--iscsi", $"portal=127.0.0.1:{port}"]));
        var disk = $"""
            <disk type='network'><driver type='raw'/><target dev='vda'/>
            <source protocol='iscsi' name='iqn.2026-01.a:b/1'><host name='127.0.0.1' port='{port}'/>
            <auth username='vm'><secret type='iscsi' uuid='{uuid}'/></auth></source></disk>
            """;
        var usage = "<usage type='iscsi'><target>vms</target></usage>";
        try
        {
            await Real.RunAsync("env", socket, "sh", "-ec", $"""
                truncate -s 1M {_folder["lun"]}
                until tgtadm -L iscsi -m target -o new -t 1 -T iqn.2026-01.a:b; do sleep 0.05; done
                tgtadm -L iscsi -m logicalunit -o new -t 1 -l 1 -b {_folder["lun"]}
                tgtadm -L iscsi -m target -o bind -t 1 -I ALL
                tgtadm -L iscsi -m account -o new --user vm --password twelveletters
                tgtadm -L iscsi -m account -o bind -t 1 --user vm
                """);
            await VirshAsync("secret-define", _folder.Write("xml", $"<secret><uuid>{uuid}</uuid>{usage}</secret>"));

            await SetSecretAsync(uuid, "wrong");
            Assert.False(await CompareAsync(disk));
            await SetSecretAsync(uuid, "twelveletters");
            Assert.True(await CompareAsync(disk));
        }
        finally
        {
            target.Process.Kill();
        }
    }

    private Task<ToolResult> SetSecretAsync(Guid uuid, string value) =>
        VirshAsync("secret-set-value", $"{uuid}", Convert.ToBase64String(Encoding.UTF8.GetBytes(value)));

    private static string Disk(string type, string inSource) => $"""
        <disk type='file'><driver type='{type}'/><source file='{Images}/disk'>{inSource}</source>
        <target dev='vda'/></disk>
        """;

    /// <summary>Whether the domain starts. The check must doubt it exactly if it does not.</summary>
    private async Task<bool> CompareAsync(string devices, string elements = "")
    {
        var uuid = Guid.NewGuid();
        var xml = $"<domain type='qemu'><name>compared</name><uuid>{uuid}</uuid><memory>32768</memory>{elements}"
            + $"<os><type arch='x86_64' machine='pc'>hvm</type></os><devices>{devices}</devices></domain>";
        var content = new DomainBundle(xml, [], [], [], [], HadAutostart: false).Encode();
        var guest = new VmDefinition(ResourceId.Vm(1), uuid, [])
        {
            Driver = new(DomainBundle.Driver) { Version = DomainBundle.Version, Content = content, Source = Real.Pve1 },
        };
        await _check.RunAsync([guest], default);
        await _check.Idle;
        var finding = (await _check.RunAsync([guest], default)).Values.SingleOrDefault();

        var refusal = (await _libvirt.Api.CreatePausedAsync(xml)).Problem;
        await _libvirt.Api.DestroyAsync(uuid);

        Assert.True((finding is null) == (refusal is null), $"the check: {finding}; libvirt: {refusal}");
        Assert.Equal(finding is not null, _check.IsInDoubt(guest.Id));
        return refusal is null;
    }

    private async Task StartLogDaemonAsync()
    {
        string[] arguments =
            ["--mount", $"--target={daemons.ProcessOf(Node)}", "virtlogd", "--pid-file", _folder["pid"]];
        LogDaemon = ChildProcess.Start(new ChildOptions("nsenter", arguments));
        using var watch = new LogDaemonWatch();
        await Real.EventuallyAsync(
            () => watch.Poll(_files.Local("/run/libvirt/virtlogd-sock")), state => state == "up", "virtlogd");
    }

    private async Task KillLogDaemonAsync()
    {
        using var daemon = LogDaemon;
        LogDaemon = null;
        if (daemon is not null)
            await daemon.Process.KillAndWaitAsync(Real.Patience, Real.Time);
    }

    private Task<ToolResult> VirshAsync(params string[] command) =>
        Real.RunAsync("virsh", ["-c", daemons.UriOf(Node), .. command]);

    private Task<ToolResult> OnHostAsync(string script) =>
        Real.RunAsync("nsenter", "--mount", $"--target={daemons.ProcessOf(Node)}", "sh", "-ec", script);
}
