using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Starts;
using AkkaHa.Devices.Drivers.Libvirt;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Host.Guard;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Tests.Host.Hypervisors;

namespace AkkaHa.Devices.Tests.Host.Guard;

/// <summary>The hook's script and its checks. tests/machines/libvirt runs them under a real libvirt.</summary>
public sealed class LibvirtHookTests : IDisposable
{
    private const string Name = "my 'web' $(id)";
    private const string RbdDisk = "<source protocol='rbd' name='pool/other'><host name='mon'/></source>";

    private static readonly Guid _managed = Guid.Parse("11111111-2222-3333-4444-555555555555");
    private static readonly Guid _other = Guid.Parse("99999999-2222-3333-4444-555555555555");

    private readonly TempFolder _folder = new();
    private readonly GuardFiles _files;
    private readonly GuardEntry _entry;
    private readonly PendingStarts _pending;

    public LibvirtHookTests()
    {
        _files = new GuardFiles(_folder.Path, _folder["it's run"]);
        _entry = new GuardEntry(ResourceId.Vm(100), _managed, [_folder.Write("a disk", ""), "rbd:pool/image"]);
        _pending = new PendingStarts(_files.RunDirectory);
        _files.WriteList([_entry]);
        new LibvirtHook(_files, "", Real.Tools, _folder["hook"]).Install([_folder["akkaha"]]);
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Without_a_daemon_only_managed_guests_are_refused()
    {
        Assert.Contains("does not answer", await Prepare(_managed), StringComparison.Ordinal);
        Assert.Null(await Prepare(_other));
        Assert.Empty(_pending.List());
    }

    [Theory]
    [InlineData("<source file='DIR//a disk'/>", true)]
    [InlineData("<source file='DIR/link'/>", true)]
    [InlineData("<source pool='vms' volume='a disk'/>", true)]
    [InlineData("<source protocol='rbd' name='pool/image'><host name='mon'/></source>", true)]
    [InlineData("<source file='DIR/a disk'/><readonly/>", false)]
    [InlineData("<source file='DIR/another'/>", false)]
    public async Task Another_domain_cannot_write_a_managed_disk(string disk, bool isRefused)
    {
        File.CreateSymbolicLink(_folder["link"], _folder["a disk"]);
        Directory.CreateDirectory(_folder["storage"]);
        _folder.Write("storage/vms.xml", $"<pool><target><path>{_folder.Path}</path></target></pool>");

        var refusal = await Prepare(_other, disk.Replace("DIR", _folder.Path, StringComparison.Ordinal));

        Assert.Equal(isRefused, refusal is not null);
    }

    [Theory]
    [InlineData("<source file='DIR/local'/>", false)]
    [InlineData("<source file='DIR/share/disk'/><readonly/>", false)]
    [InlineData("<source/>", false)]
    [InlineData("<source file='DIR/share/disk'/>", true)]
    [InlineData("<source file='DIR/link'/>", true)]
    [InlineData("<source file='DIR/not-mounted-yet/disk'/>", true)]
    [InlineData("<source protocol='rbd' name='pool/other'><host name='mon'/></source>", true)]
    [InlineData("<source pool='without-a-path' volume='disk'/>", true)]
    public async Task After_a_boot_only_a_domain_with_local_disks_starts_without_the_list(string disk, bool waits)
    {
        Directory.CreateDirectory(_folder["share"]);
        _folder.Write("local", "");
        File.CreateSymbolicLink(_folder["link"], _folder.Write("share/disk", ""));
        _files.WriteSharedDirectories([_folder["share"]]);
        disk = disk.Replace("DIR", _folder.Path, StringComparison.Ordinal);
        Assert.Null(await Prepare(_other, disk));

        Reboot();

        Assert.Equal(waits, await Prepare(_other, disk) is not null);
    }

    [Theory]
    [InlineData("qemu/autostart/" + Name + ".xml", true)]
    [InlineData("libvirt-guests", true)]
    [InlineData("unrelated", false)]
    public async Task Only_a_start_by_the_boot_itself_is_repeated(string file, bool isRepeated)
    {
        Directory.CreateDirectory(_folder["qemu/autostart"]);
        _folder.Write(file, $"default {_other}");
        Reboot();

        Assert.NotNull(await Prepare(_other, RbdDisk));

        Assert.Equal(isRepeated ? [(_other, Name)] : [], new DelayedStarts(_files.RunDirectory).List());
    }

    [Fact]
    public async Task A_start_is_judged_by_the_list_that_the_daemon_has_just_fetched()
    {
        Reboot();
        using var daemon = new GuardSocket(_files.Socket, request =>
        {
            _files.WriteList([_entry, new(ResourceId.Vm(200), _other, [])]);
            return Task.FromResult(request == GuardSocket.FetchList ? null : request);
        });

        Assert.EndsWith("start vm:200", await Prepare(_other, RbdDisk), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_script_also_checks_a_start_if_the_list_is_empty_but_not_if_there_is_none()
    {
        _folder.Script("akkaha", FormattableString.Invariant($"exit {LibvirtHook.Refused}"));
        _files.WriteList([]);
        Assert.False(await Hook("prepare", _other));

        File.Delete(_files.List);
        Assert.True(await Hook("prepare", _other));
    }

    [Theory]
    [InlineData("started")]
    [InlineData("release")]
    public async Task A_start_counts_as_a_live_guest_from_before_its_permit_until_it_completes_or_is_released(string operation)
    {
        await using var host = new VmHost(new RecordingHypervisor(), Real.Time) { PendingStarts = _pending };
        using var daemon = new GuardSocket(_files.Socket, _ => Task.FromResult(_pending.List() is [_] ? null : "no"));

        Assert.Null(await Prepare(_managed));
        Assert.Equal(_entry.Id, Assert.Single(await host.ListAsync()).Id);
        Assert.True(LiveGuests.AnyIn(_files.RunDirectory));
        var killing = host.KillAsync(_entry.Id);
        Assert.True(await Hook("start", _managed));
        Assert.False(killing.IsCompleted);

        Assert.True(await Hook(operation, _managed));
        Assert.True((await killing).IsGone);
        Assert.Empty(await host.ListAsync());
    }

    [Fact]
    public async Task A_pending_start_ends_with_the_process_that_carries_it_out()
    {
        using var starter = System.Diagnostics.Process.Start("sleep", "600");
        _pending.Add(Name, _entry, starter.Id);
        var before = _pending.List();

        starter.Kill();
        await starter.WaitForExitAsync();

        Assert.Single(before);
        Assert.Empty(_pending.List());
    }

    [Fact]
    public async Task Only_a_live_migration_is_announced_as_one()
    {
        using var echo = new GuardSocket(_files.Socket, Task.FromResult<string?>);

        await Hook("migrate", _managed);
        Assert.EndsWith("migrate vm:100", await Prepare(_managed), StringComparison.Ordinal);
        Assert.EndsWith("start vm:100", await Prepare(_managed), StringComparison.Ordinal);

        await Hook("migrate", _managed);
        Directory.CreateDirectory(_folder["qemu"]);
        _folder.Write($"qemu/{Name}.xml", "saved by an offline migration");
        Assert.EndsWith("start vm:100", await Prepare(_managed), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("a disk", "restore vm:100")]
    [InlineData("scratch", "restore vm:100")]
    [InlineData("borrowed", "akkaha remove vm:101")]
    public async Task Saved_memory_is_not_restored_with_the_disk_of_another_guest(string disk, string answer)
    {
        _files.WriteList([_entry, new(ResourceId.Vm(101), _other, [_folder["a disk"], _folder.Write("borrowed", "")])]);
        using var echo = new GuardSocket(_files.Socket, Task.FromResult<string?>);
        await Hook("restore", _managed);

        Assert.EndsWith(answer, await Prepare(_managed, $"<source file='{_folder[disk]}'/>"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("a disk", "start vm:100")]
    [InlineData("scratch", "start vm:100")]
    [InlineData("link", "%2Fborrowed%20disk")]
    public async Task A_start_names_the_disks_that_the_list_gives_only_to_other_guests(string disk, string answer)
    {
        File.CreateSymbolicLink(_folder["link"], _folder.Write("borrowed disk", ""));
        _files.WriteList([_entry, new(ResourceId.Vm(101), _other, [_folder["borrowed disk"]])]);
        using var echo = new GuardSocket(_files.Socket, Task.FromResult<string?>);

        Assert.EndsWith(answer, await Prepare(_managed, $"<source file='{_folder[disk]}'/>"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_start_that_follows_the_restore_hook_is_a_restore()
    {
        using var echo = new GuardSocket(_files.Socket, Task.FromResult<string?>);
        await Hook("restore", _managed);
        Assert.EndsWith("restore vm:100", await Prepare(_managed), StringComparison.Ordinal);

        await Hook("restore", _managed);
        await Hook("release", _managed);
        Assert.EndsWith("start vm:100", await Prepare(_managed), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0, true, true)]
    [InlineData(LibvirtHook.Refused, false, false)]
    [InlineData(134, false, true)]
    public async Task The_script_fails_at_prepare_only(int exitCode, bool startsManaged, bool startsOther)
    {
        _folder.Script("akkaha", FormattableString.Invariant($"exit {exitCode}"));

        Assert.Equal((startsManaged, startsOther), (await Hook("prepare", _managed), await Hook("prepare", _other)));
        foreach (var operation in new[] { "reconnect", "attach", "restore", "migrate", "stopped", "release" })
            Assert.True(await Hook(operation, _managed), operation);
    }

    [Fact]
    public async Task The_script_needs_no_program_but_the_shell()
    {
        const string NoTools = "/nonexistent";
        _pending.Add(Name, _entry, Environment.ProcessId);

        Assert.True(await Hook("prepare", _other, NoTools));
        Assert.False(await Hook("prepare", _managed, NoTools));
        Assert.True(await Hook("started", _managed, NoTools));
        Assert.Empty(_pending.List());
    }

    [Fact]
    public void A_script_of_0_2_0_is_replaced_and_keeps_its_program()
    {
        var current = File.ReadAllText(_folder["hook"]);
        var hook = new LibvirtHook(_files, "", Real.Tools, _folder["hook"]);
        var program = GuardFiles.Quoted(_folder["akkaha"]);
        File.WriteAllText(_folder["hook"], $"""printf '%s\n' "$xml" | /usr/bin/env {program} guard libvirt-hook 'a' 'b' "$PPID" """);

        hook.Upgrade();

        Assert.Equal(current, File.ReadAllText(_folder["hook"]));
        Assert.True(hook.IsInstalled);
    }

    [Fact]
    public void The_list_keeps_any_disk_name_and_reports_damage()
    {
        const string Alphabet = "a1/ %\n\r\t:'\"-é";
#pragma warning disable RS0030 // Seeded.
        var random = new Random(1);
        for (var round = 0; round < 50; round++)
        {
            var text = random.GetString(Alphabet, random.Next(1, 30));
#pragma warning restore RS0030
            _files.WriteList([new GuardEntry(_entry.Id, _managed, [text])]);
            Assert.Equal(text, Assert.Single(Assert.Single(_files.ReadList()).Disks));

            File.AppendAllText(_files.List, text);
            Assert.Throws<FormatException>(_files.ReadList);
        }
    }

    private void Reboot() => Directory.Delete(_files.RunDirectory, recursive: true);

    private static string Xml(Guid uuid, string disk = "") =>
        $"<domain>\n  <name>{Name}</name>\n  <uuid>{uuid}</uuid>\n  <devices><disk>{disk}</disk></devices>\n</domain>";

    private Task<string?> Prepare(Guid uuid, string disk = "") =>
        new LibvirtPrepare(_files, Real.Time, _folder.Path, _folder.Path)
            .CheckAsync(Xml(uuid, disk), Environment.ProcessId);

    private async Task<bool> Hook(string operation, Guid uuid, string path = "/usr/bin:/bin")
    {
        var command = new ToolCommand("sh", [_folder["hook"], Name, operation, "begin", "-"], Real.Patience);
        var result = await Real.Tools.RunAsync(command with
        {
            Input = Xml(uuid),
            Environment = new Dictionary<string, string?> { ["PATH"] = path },
        });
        // libvirt would treat any output as a changed domain.
        Assert.Empty(result.Output);
        return result.Succeeded;
    }
}
