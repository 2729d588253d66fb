using AkkaHa.Core.Model;
using AkkaHa.Devices.Drills.Canary;
using AkkaHa.Devices.Drivers.Commands;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Inventory;

namespace AkkaHa.Devices.Tests.Host.Unmanaged;

// Guests that come up with the disk of vm:4712, though their definitions do not name it.
public sealed partial class UnmanagedCopyTests
{
    [Theory]
    [InlineData("vm-4711", "off", StartVerdict.Failed)]
    [InlineData("web02", "off", StartVerdict.Failed)]
    [InlineData("vm-4712", "off", StartVerdict.Failed)]
    [InlineData("vm-4711", "on", StartVerdict.Started)]
    public async Task A_guest_that_its_command_starts_with_the_disk_of_another_is_killed_unless_it_only_reads_it(
        string name, string isReadOnly, StartVerdict expected)
    {
        await using var host = CommandHost($"-name {name} -drive format=raw,if=virtio,readonly={isReadOnly},file={_folder["other.raw"]}");

        var started = await host.StartAsync(Definition(Id, Uuid), Real.Token(1));
        var runs = File.Exists(_folder["pid"]);
        await host.CloseGateAsync("the test is over", Real.Patience);

        Assert.Equal((expected, started.Runs), (started.Verdict, runs));
        Assert.Contains(runs ? "runs" : "attached a disk of vm:4712", started.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_copy_of_another_guest_that_ran_before_fails_no_start()
    {
        await using var host = CommandHost("-name web02");
        Start("-drive", $"format=raw,if=virtio,file={_folder["other.raw"]}");
        await WritesAsync(_byHand[0], _folder["other.raw"]);
        await Real.EventuallyAsync(() => host.ListAsync(), guests => guests is [{ Uptime.TotalSeconds: > 0.1 }], "the copy");

        var started = await host.StartAsync(Definition(Id, Uuid), Real.Token(1));
        await host.CloseGateAsync("the test is over", Real.Patience);

        Assert.True(started.Runs, started.Detail);
    }

    [Fact]
    public async Task A_guest_whose_extra_arguments_lead_to_the_disk_of_another_never_runs()
    {
        await using var host = Host();
        CanaryDisk.Create(_folder["other.raw"]);
        var settings = _folder.Write("drives.cfg", $"[drive \"more\"]\n  file = \"{_folder["other.raw"]}\"\n  format = \"raw\"\n  if = \"virtio\"\n");
        host.KnowAlso([new GuestTraits(ResourceId.Vm(4712), Guid.NewGuid(), [_folder["other.raw"]])]);
        Assert.True(host.OpenGate(TimeSpan.MaxValue));

        var started = await host.StartAsync(Definition(Id, Uuid) with { ExtraArguments = ["-readconfig", settings] }, Real.Token(1));
        var left = await host.CloseGateAsync("the test is over", Real.Patience);

        Assert.Contains("its extra arguments attach a disk of vm:4712", started.Detail, StringComparison.Ordinal);
        Assert.Equal((StartVerdict.Failed, 0), (started.Verdict, left.Killed.Count));
    }

    private VmHost CommandHost(string arguments)
    {
        var command = _folder.Script("guest", $"""
            cd {_folder.Path}
            case $1 in
              start) qemu-system-i386 -accel tcg,tb-size=8 -M pc -m 16 -nodefaults -display none {arguments} -pidfile pid -daemonize ;;
              status) [ -f pid ] || exit 3 ;;
              *) kill -9 "$(cat pid)"; rm pid ;;
            esac
            """);
        var host = new VmHost(new CommandHypervisor(new ExecCommands([command]), new CommandSettings(_folder["run"]), Real.Tools, Real.Time), Real.Time);
        host.Know([new GuestTraits(Id, Uuid, [_folder["d.raw"]]), new GuestTraits(ResourceId.Vm(4712), Guid.NewGuid(), [_folder.Write("other.raw", "a disk")])]);
        Assert.True(host.OpenGate(TimeSpan.MaxValue));
        return host;
    }
}
