using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Tests.Host;

public sealed class GuestGroupTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_command_is_in_its_group_before_it_does_anything_and_gets_its_arguments_as_they_are()
    {
        _folder.Write("own group", "");
        var command = new ToolCommand("sh", ["-c", "cat \"$1\"; echo $$ \"$2\"", "x", _folder["own group"], "a  'b'"], Real.Patience);

        var result = await Real.Tools.RunAsync(GuestGroup.Within(command, [_folder["nowhere/cgroup.procs"], _folder["own group"]]));

        var lines = result.Output.Split('\n');
        Assert.True(result.Succeeded, result.Error);
        Assert.Equal($"{lines[0]} a  'b'", lines[1]);
    }

    [Fact]
    public void A_program_that_is_missing_is_told_as_ever() =>
        Assert.Throws<ToolMissingException>(() => GuestGroup.Within(new ToolCommand("no-such-program", [], Real.Patience), [_folder["group"]]));
}
