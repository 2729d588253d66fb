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

    // A recorded line, because a suite has its own PID namespace, which hides the kernel's threads.
    [Fact]
    public void A_kernel_thread_is_told_apart_from_a_guest()
    {
        const string kernelThread =
            "2 (kthreadd) S 0 0 0 0 -1 2129984 0 0 0 0 0 3 0 0 20 0 1 0 22 0 0 18446744073709551615 0 0 0 0 "
            + "0 0 0 2147483647 0 1 0 0 0 1 0 0 0 0 0 0 0 0 0 0 0 0 0";
        Directory.CreateDirectory(_folder["vm-101"]);
        _folder.Write("vm-101/cgroup.procs", $"{Environment.ProcessId}\n");

        Assert.True(ProcessStat.Parse(kernelThread)!.IsKernelThread);
        Assert.True(GuestGroup.IsAnyAliveIn([_folder.Path]));
        Assert.False(GuestGroup.IsAnyAliveIn([_folder.Path], new HashSet<int> { Environment.ProcessId }));
    }

    [Fact]
    public void A_missing_program_is_reported_as_usual() =>
        Assert.Throws<ToolMissingException>(() => GuestGroup.Within(new ToolCommand("no-such-program", [], Real.Patience), [_folder["group"]]));
}
