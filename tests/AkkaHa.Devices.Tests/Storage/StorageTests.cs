using AkkaHa.Core.Model;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Storage;
using AkkaHa.Devices.Tests.Linux.Network;
using AkkaHa.TestSupport;

namespace AkkaHa.Devices.Tests.Storage;

[Requires("root", "/dev/fuse", "/usr/include/fuse3", "gcc")]
public sealed class StorageTests : IAsyncLifetime
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(1);

    private readonly TempFolder _folder = new();
    private readonly List<string> _mounts = [];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (var mount in _mounts)
            await Real.Tools.RunAsync(new("umount", ["-l", mount], Real.Patience));
        _folder.Dispose();
    }

    private static StorageProbe Probe(string path, string? mountPoint = null, bool inProcess = false) =>
        Probe(new StorageDefinition("vm-disks", StorageType.Dir, path, true) { MountPoint = mountPoint },
            inProcess, Real.Tools);

    private static StorageProbe Probe(StorageDefinition storage, bool inProcess, IToolRunner tools) =>
        new(storage, Real.Pve1, tools, Real.Time)
        {
            Access = new(storage.Path, tools, Real.Time)
            {
                Command = inProcess ? Program.Command(PathProbe.CommandName) : null,
            },
        };

    private async Task<string> MountTmpfsAsync(string name)
    {
        Directory.CreateDirectory(_folder[name]);
        await Real.RunAsync("mount", "-t", "tmpfs", "-o", "size=1m", "tmpfs", _folder[name]);
        _mounts.Add(_folder[name]);
        return _folder[name];
    }

    [Fact]
    [Requires("root")]
    public async Task A_shared_directory_that_is_not_mounted_after_a_boot_is_down()
    {
        var storage = StorageDefinition.Create("vm", StorageType.Dir, await MountTmpfsAsync("share"), shared: true);
        Task<ProbeResult> ProbeAfterBoot() =>
            StorageProbe.For(storage, [storage], Real.Pve1, Real.Tools, Real.Time, _folder.Path).ProbeAsync(Real.Patience);
        Assert.True((await ProbeAfterBoot()).Succeeded);
        await Real.EventuallyAsync(() => File.Exists(_folder["share-vm"]), exists => exists, "the node's record");
        Assert.True((await ProbeAfterBoot()).Succeeded, "a share without images is up");
        Directory.Delete(_folder["share/.akkaha"], recursive: true);
        _folder.Write("share/disk.raw", "");
        Assert.True((await ProbeAfterBoot()).Succeeded, "a share without its marker is up");

        await Real.RunAsync("umount", "-l", storage.Path);

        Assert.Contains("not mounted", (await ProbeAfterBoot()).Error, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFileSystemEntries(storage.Path));
    }

    [Theory]
    [InlineData(StorageType.Nfs, null, true)]
    [InlineData(StorageType.Rbd, true, true)]
    [InlineData(StorageType.Zfspool, null, false)]
    [InlineData(StorageType.Dir, null, false)]
    [InlineData(StorageType.Dir, true, true)]
    [InlineData(StorageType.Lvm, true, true)]
    internal void Sharing_follows_from_the_storage_type_or_is_configured_if_the_type_allows_both(StorageType type, bool? said, bool shared) =>
        Assert.Equal(shared, StorageDefinition.Create("s", type, "/mnt/s", said).IsShared);

    [Theory]
    [InlineData(StorageType.Local, true)]
    [InlineData(StorageType.Nfs, false)]
    internal void A_type_with_fixed_sharing_cannot_be_overridden(StorageType type, bool said) =>
        Assert.Contains("'s' is of type", Assert.Throws<ArgumentException>(() => StorageDefinition.Create("s", type, "/mnt/s", said)).Message);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_probe_writes_reads_and_reports_latency_and_space(bool inProcess)
    {
        Directory.CreateDirectory(_folder["s"]);
        var probe = Probe(_folder["s"], inProcess: inProcess);
        for (var i = 0; i < 2; i++)
        {
            var result = await probe.ProbeAsync(Real.Patience);
            Assert.True(result.Succeeded, result.Error);
            Assert.InRange(result.UsedBytes!.Value, 1, result.TotalBytes!.Value);
            Assert.True(result.Latency > TimeSpan.Zero);
        }
        Assert.StartsWith("pve1 2 ", File.ReadAllText(_folder["s/.akkaha/probe-pve1"]));
    }

    [Fact]
    public async Task The_probes_of_several_storages_in_one_directory_do_not_fail_each_other()
    {
        Directory.CreateDirectory(_folder["s"]);
        string[] names = ["vms", "isos", "backups"];
        var probes = Array.ConvertAll(
            names, name => Probe(new(name, StorageType.Dir, _folder["s"], true), inProcess: true, Real.Tools));
        for (var round = 0; round < 50; round++)
        {
            var results = await Task.WhenAll(probes.Select(probe => probe.ProbeAsync(Real.Patience)));
            Assert.All(results, result => Assert.True(result.Succeeded, result.Error));
        }
    }

    [Fact]
    public async Task A_missing_or_full_storage_fails_with_the_system_error_message()
    {
        var refused = await Probe("/proc", inProcess: true).ProbeAsync(Real.Patience);
        Assert.False(refused.Succeeded);
        Assert.Contains("/proc/.akkaha", refused.Error);
        var gone = await Probe(_folder["none/such"], mountPoint: _folder["none"]).ProbeAsync(Real.Patience);
        Assert.Contains("is not mounted", gone.Error);

        var full = await MountTmpfsAsync("full");
        await Real.Tools.RunAsync(new("dd", ["if=/dev/zero", $"of={full}/fill", "bs=64k"], Real.Patience));
        Assert.Contains("No space left", (await Probe(full).ProbeAsync(Real.Patience)).Error);
    }

    [Fact]
    public async Task A_failed_probe_process_is_inconclusive()
    {
        var probe =
            Probe(new StorageDefinition("nfs", StorageType.Dir, _folder.Path, true), true, new Says("out of memory"));
        Assert.Contains("out of memory",
            (await Assert.ThrowsAsync<IOException>(() => probe.ProbeAsync(Deadline))).Message);
    }

    [Theory]
    [InlineData(StorageType.Dir, "")]
    [InlineData(StorageType.Iscsi, "device")]
    internal async Task A_probe_needs_neither_a_shell_nor_dd(StorageType type, string path)
    {
        File.WriteAllBytes(_folder["device"], new byte[8192]);
        var storage = new StorageDefinition("s", type, _folder[path], true);
        var probe = new StorageProbe(storage, Real.Pve1, new Says("dd: IO error: Invalid input"), Real.Time);

        Assert.Null((await probe.ProbeAsync(Real.Patience)).Error);
    }

    [Fact]
    public async Task A_mount_that_goes_away_is_not_taken_for_the_directory_beneath()
    {
        var mount = await MountTmpfsAsync("nfs");
        var probe = Probe(mount, mountPoint: mount);
        Assert.True((await probe.ProbeAsync(Real.Patience)).Succeeded);
        await Real.RunAsync("umount", "-l", mount);
        Assert.Contains("is not mounted", (await probe.ProbeAsync(Real.Patience)).Error);
        Assert.False(Directory.Exists(Path.Combine(mount, ".akkaha")));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_storage_that_hangs_gets_no_second_process_and_is_probed_again_when_it_answers(bool inProcess)
    {
        await using var hanging = await HangingFolder.StartAsync(_folder);
        var probe = Probe(hanging.Path, inProcess: inProcess);
        Assert.True((await probe.ProbeAsync(Real.Patience)).Succeeded);
        hanging.Hang(true);
        Assert.Contains("did not answer within", (await probe.ProbeAsync(Deadline)).Error);
        var again = await probe.ProbeAsync(Deadline);
        Assert.False(again.Succeeded);
        hanging.Hang(false);
        await Real.EventuallyAsync(() => probe.ProbeAsync(Real.Patience), result => result.Succeeded, "a good probe");
    }

    [Fact]
    public async Task A_block_storage_is_read_and_one_that_fails_says_why()
    {
        File.WriteAllBytes(_folder["device"], new byte[8192]);
        StorageProbe Block(string path) => new(new StorageDefinition("lun", StorageType.Iscsi, path, true), Real.Pve1, Real.Tools, Real.Time);
        Assert.True((await Block(_folder["device"]).ProbeAsync(Real.Patience)).Succeeded);
        Assert.Contains("No such file", (await Block(_folder["gone"]).ProbeAsync(Real.Patience)).Error);
        Assert.False(Directory.Exists(_folder["device/.akkaha"]));
    }

    [NamespacesFact]
    public async Task A_directory_of_block_devices_is_lost_only_when_none_is_readable()
    {
        Directory.CreateDirectory(_folder["san"]);
        var probe = new StorageProbe(new StorageDefinition("san", StorageType.Iscsi, _folder["san"], true), Real.Pve1, Real.Tools, Real.Time);
        // No driver has this number, which is kept for experiments.
        await Real.RunAsync("mknod", _folder["san/lun-0"], "b", "60", "0");
        Assert.False((await probe.ProbeAsync(Real.Patience)).Succeeded);
        var device = (await Real.RunAsync("losetup", "--find", "--show", _folder.Write("lun", new string(' ', 4096)))).Output.Trim();
        try
        {
            File.CreateSymbolicLink(_folder["san/lun-1"], device);

            Assert.True((await probe.ProbeAsync(Real.Patience)).Succeeded);
        }
        finally
        {
            await Real.RunAsync("losetup", "--detach", device);
        }
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(110, false)]
    [InlineData(13, true)]
    public async Task A_Ceph_pool_is_probed_with_its_tool_and_a_failed_login_is_inconclusive(int code, bool isUp)
    {
        Directory.CreateDirectory(_folder["bin"]);
        Directory.CreateDirectory(_folder["ssd"]);
        _folder.Write("bin/rbd", $"#!/bin/sh\necho \"$@\" > {_folder["asked"]}\necho no answer of the monitors >&2\nexit {code}\n", (UnixFileMode)0b111_101_101);
        var probe = new StorageProbe(new StorageDefinition("ceph", StorageType.Rbd, _folder["ssd"], true), Real.Pve1, new ToolsOf(_folder["bin"]), Real.Time);

        var result = await probe.ProbeAsync(Real.Patience);

        Assert.Equal(isUp, result.Succeeded);
        Assert.Equal(!isUp, result.Error?.Contains("no answer of the monitors", StringComparison.Ordinal) == true);
        Assert.Equal("ls --pool ssd\n", File.ReadAllText(_folder["asked"]));
    }

    [Fact]
    public async Task A_pool_without_mapped_images_fails_with_the_error_of_rbd()
    {
        _folder.Script("rbd", "echo 'rbd: listing images failed: (13) Permission denied' >&2; exit 13");
        var storage = new StorageDefinition("ceph", StorageType.Rbd, _folder["ssd"], true);
        var probe = new StorageProbe(storage, Real.Pve1, new ToolsOf(_folder.Path), Real.Time);

        Assert.Contains("(13) Permission denied", (await probe.ProbeAsync(Real.Patience)).Error);
    }

    [Fact]
    public async Task A_full_storage_still_allows_existing_owner_records_to_be_taken()
    {
        var path = await MountTmpfsAsync("full");
        var records = new OwnershipFile(new StorageDefinition("nfs", StorageType.Dir, path, true), Real.Patience, Real.Time);
        OwnershipRecord Record(int index, string node) => new(Real.Token(index), new Boot(new NodeName(node), new BootId("boot-1")), new DateTimeOffset(2026, 1, 2, 3, 4, 5, TimeSpan.Zero));
        Assert.Equal(OwnershipVerdict.Taken, (await records.TakeAsync(ResourceId.Vm(101), Record(5, "a-node-with-a-longer-name"))).Verdict);
        await Real.Tools.RunAsync(new("dd", ["if=/dev/zero", $"of={path}/filler", "bs=4096"], Real.Patience));

        var taken = await records.TakeAsync(ResourceId.Vm(101), Record(6, "pve2"));

        Assert.True(taken.Verdict == OwnershipVerdict.Taken, taken.Detail);
        Assert.Equal(Record(6, "pve2"), await records.ReadAsync(ResourceId.Vm(101)));
        Assert.Equal(OwnershipVerdict.Unreachable, (await records.TakeAsync(ResourceId.Vm(102), Record(6, "pve2"))).Verdict);
    }

    [Fact]
    public void Mount_points_with_blanks_are_read() =>
        Assert.Equal("/mnt/my disk", MountTable.Of(@"tmpfs /mnt/my\040disk tmpfs rw")[0].Mount.Point);

    private sealed class Says(string error) : IToolRunner
    {
        public Task<ToolResult> RunAsync(ToolCommand command, CancellationToken cancellationToken = default) =>
            Task.FromResult(new ToolResult(new ProcessExit(2, null), TimedOut: false, "", error, TimeSpan.Zero));
    }

    /// <summary>Runs the tools in a directory.</summary>
    private sealed class ToolsOf(string folder) : IToolRunner
    {
        public Task<ToolResult> RunAsync(ToolCommand command, CancellationToken cancellationToken = default) =>
            Real.Tools.RunAsync(command with { Program = Path.Combine(folder, command.Program) }, cancellationToken);
    }
}
