using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Tests.Linux.Host;

public sealed class GuestGroupTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_command_joins_its_cgroup_before_it_runs_and_gets_its_arguments_unchanged()
    {
        _folder.Write("own group", "");
        var command = new ToolCommand("sh", ["-c", "cat \"$1\"; echo $$ \"$2\"", "x", _folder["own group"], "a  'b'"], Real.Patience);

        var result = await Real.Tools.RunAsync(GuestGroup.Within(command, [_folder["nowhere/cgroup.procs"], _folder["own group"]]));

        var lines = result.Output.Split('\n');
        Assert.True(result.Succeeded, result.Error);
        Assert.Equal($"{lines[0]} a  'b'", lines[1]);
    }

    [Fact]
    [Requires("root", "/dev/kvm", "qemu-system-x86_64")]
    public async Task A_kernel_thread_beside_a_held_QEMU_is_no_other_guest()
    {
        string[] arguments = ["-accel", "kvm", "-m", "16", "-nodefaults", "-display", "none", "-S"];
        using var qemu = ChildProcess.Start(new("qemu-system-x86_64", arguments));
        try
        {
            // KVM's timer is such a thread in every kernel. Linux 6.1 puts others like it into the guest's cgroup.
            var timer = await Real.EventuallyAsync(
                () => ProcessStat.ReadAll().FirstOrDefault(process => process.Name == $"kvm-pit/{qemu.Process.Id}"),
                found => found is not null, "KVM's thread");
            Directory.CreateDirectory(_folder["vm-101"]);
            _folder.Write("vm-101/cgroup.procs", $"{qemu.Process.Id}\n{timer!.Id}\n");

            Assert.True(GuestGroup.IsAnyAliveIn([_folder.Path]));
            Assert.False(GuestGroup.IsAnyAliveIn([_folder.Path], new HashSet<int> { qemu.Process.Id }));
        }
        finally
        {
            await qemu.Process.KillAndWaitAsync(Real.Patience, Real.Time);
        }
    }

    [Fact]
    public void A_missing_program_is_reported_as_usual() =>
        Assert.Throws<ToolMissingException>(() => GuestGroup.Within(new ToolCommand("no-such-program", [], Real.Patience), [_folder["group"]]));
}
