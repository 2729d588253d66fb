using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Tests.Linux.Processes;

[Requires("bash")]
public sealed class KnownQemusTests
{
    // A wrapper may have QEMU's name, and keeps its process when it executes the real one.
    [Fact]
    public async Task A_command_line_is_kept_until_the_process_executes_another_program_or_is_killed()
    {
        using var folder = new TempFolder();
        var second = folder.Write("second", "read -r");
        var first = folder.Write("first", $"read -r; STEP=two exec -a qemu-system-wrapper bash {second}");
        using var wrapper = ChildProcess.Start(
            new ChildOptions("bash", ["-c", $"STEP=one exec -a qemu-system-wrapper bash {first}"])
            {
                Input = ChildStream.Pipe,
            });
        HostProcess Now() => HostInventory.Find(wrapper.Process.Id)!;
        await Real.EventuallyAsync(Now, process => process.CommandLine.Has(first) && process.IsKnownQemu, "the wrapper");
        Assert.Same(Now().CommandLine, Now().CommandLine);
        Assert.Equal("one", Now().Variable("STEP"));

        wrapper.Input!.Write("\n"u8);

        await Real.EventuallyAsync(Now, process => process.CommandLine.Has(second), "the exec");
        Assert.Equal("two", Now().Variable("STEP"));
        wrapper.Process.Kill();
        await wrapper.Process.Exited.WaitAsync(Real.Patience);
        Assert.Null(KnownQemus.VariableOf(wrapper.Process.Id, "STEP"));
    }
}
