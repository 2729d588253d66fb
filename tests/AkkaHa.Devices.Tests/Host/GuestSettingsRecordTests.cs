using AkkaHa.Core.Model;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Tests.Host;

public sealed class GuestSettingsRecordTests : IDisposable
{
    private static readonly BootId Boot = new("b1");
    private readonly TempFolder _folder = new();
    private readonly GuestSettingsRecord _place;

    public GuestSettingsRecordTests() => _place = new GuestSettingsRecord(_folder.Path);

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void A_daemon_does_not_start_if_it_would_miss_the_guests_of_its_predecessor()
    {
        _place.Record(Boot, "exec", _folder["run"]);
        Directory.CreateDirectory(_folder["run"]);
        File.WriteAllText(_folder["run/vm-101.guest.json"], "{}");

        var refused = Assert.Throws<InvalidOperationException>(() => _place.Record(Boot, "exec", _folder["other"]));
        Assert.Contains(_folder["run"], refused.Message, StringComparison.Ordinal);
        Assert.Throws<InvalidOperationException>(() => _place.Record(Boot, "qemu", _folder["run"]));
        _place.Record(Boot, "exec", _folder["run"]);
    }

    [Fact]
    public void A_node_becomes_an_arbiter_only_when_its_guests_have_ended()
    {
        var node = new NodeName("pve3");
        Assert.Null(_place.ArbiterProblem(Boot, _folder["run"], node));
        _place.Record(Boot, "exec", _folder["run"]);
        File.WriteAllText(_folder["run/vm-101.guest.json"], "{}");

        Assert.Contains("akkaha maintenance pve3", _place.ArbiterProblem(Boot, _folder["run"], node), StringComparison.Ordinal);
        File.Delete(_folder["run/vm-101.guest.json"]);
        Assert.Null(_place.ArbiterProblem(Boot, _folder["run"], node));
    }

    [Fact]
    public void With_a_new_data_directory_the_run_directory_identifies_the_hypervisor()
    {
        _place.Record(Boot, "ocf", _folder["run"]);
        File.WriteAllText(_folder["run/vm-101.guest.json"], "{}");
        var fresh = new GuestSettingsRecord(_folder["new"]);

        Assert.Contains("akkaha.hypervisor.type = ocf", fresh.Problem(Boot, "qemu", _folder["run"]), StringComparison.Ordinal);
        Assert.Null(fresh.Problem(Boot, "ocf", _folder["run"]));
    }

    [Fact]
    public async Task With_both_directories_new_guests_are_located_by_the_processes_of_their_command()
    {
        var node = new NodeName("pve3");
        _place.Record(Boot, "exec", _folder["run"], node);
        await File.WriteAllTextAsync(_folder["run/vm-101.guest.json"], "{}");
        using var guest = ChildProcess.Start(new ChildOptions("sleep", ["1000"]) { Environment = new Dictionary<string, string?> { ["AKKAHA_RUN_DIRECTORY"] = _folder["run"] } });
        var fresh = new GuestSettingsRecord(_folder["new"]);
        try
        {
            await Real.EventuallyAsync(() => fresh.Problem(Boot, "qemu", _folder["other"], node), problem => problem?.Contains(_folder["run"], StringComparison.Ordinal) == true, "the refusal");
            Assert.Null(fresh.Problem(Boot, "qemu", _folder["other"], new NodeName("another")));
        }
        finally
        {
            guest.Process.Kill();
        }
    }

    [Fact]
    public async Task With_a_new_data_directory_guests_are_located_by_their_processes()
    {
        var node = new NodeName($"n{Environment.ProcessId}");
        var guest = ChildProcess.Start(new ChildOptions(
            "sh", ["-c", "sleep 1000; true", "guest", "-uuid", Guid.Empty.ToString(), "-pidfile", _folder["run/vm-101.pid"], "-fw_cfg", $"name=opt/i,string={node}"])
        {
            Environment = new Dictionary<string, string?> { ["AKKAHA_TOKEN"] = "1 pve1 1 1" },
        });
        await Real.EventuallyAsync(() => File.ReadAllText($"/proc/{guest.Process.Id}/cmdline"), arguments => arguments.Contains("-pidfile", StringComparison.Ordinal), "the guest's arguments");

        var refused = Assert.Throws<InvalidOperationException>(() => _place.Record(Boot, "qemu", _folder["other"], node));
        Assert.Contains($"run-directory = {_folder["run"]}", refused.Message, StringComparison.Ordinal);
        _place.Record(Boot, "qemu", _folder["run"], node);
        _place.Record(Boot, "qemu", _folder["run"], new NodeName("another"));

        guest.KillTree();
    }

    [Fact]
    public void Files_left_for_a_later_daemon_are_removed_at_the_next_boot()
    {
        var first = BootDirectory.Create(_folder.Path, Boot);
        File.WriteAllText(Path.Combine(first, "lease"), "");
        Assert.Equal(first, BootDirectory.Create(_folder.Path, Boot));
        Assert.True(File.Exists(Path.Combine(first, "lease")));

        var second = BootDirectory.Create(_folder.Path, new BootId("b/2"));
        Assert.Equal([second], Directory.GetDirectories(_folder.Path, "boot-*"));
    }

    [Fact]
    public void Settings_may_change_while_no_guest_runs_and_after_a_reboot()
    {
        _place.Record(Boot, "exec", _folder["run"]);
        _place.Record(Boot, "qemu", _folder["other"]);
        Directory.CreateDirectory(_folder["other"]);
        File.WriteAllText(_folder["other/vm-101.guest.json"], "{}");

        _place.Record(new BootId("b2"), "exec", _folder["run"]);
    }
}
