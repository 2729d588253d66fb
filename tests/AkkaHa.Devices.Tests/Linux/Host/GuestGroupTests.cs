using AkkaHa.Devices.Linux.Host;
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
    public void A_missing_program_is_reported_as_usual() =>
        Assert.Throws<ToolMissingException>(() => GuestGroup.Within(new ToolCommand("no-such-program", [], Real.Patience), [_folder["group"]]));
}
