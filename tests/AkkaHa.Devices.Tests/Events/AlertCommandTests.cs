using AkkaHa.Devices.Events;

namespace AkkaHa.Devices.Tests.Events;

public sealed class AlertCommandTests : IDisposable
{
    private static readonly StoredEvent Split = new(7, new DateTimeOffset(2026, 1, 2, 3, 4, 5, TimeSpan.Zero), "split-brain", "vm:100", "two nodes ran it", default, "");
    private readonly string _folder = Directory.CreateTempSubdirectory("akkaha-alert").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task The_command_gets_the_complete_event()
    {
        var file = Path.Combine(_folder, "told");
        var alert = Command("/bin/sh", "-c", $"echo \"$1 $2 $AKKAHA_NODE $AKKAHA_TIME $(cat)\" > {file}", "page");

        Assert.Null(await alert.RaiseAsync(Real.Pve1, Split));
        Assert.Equal("split-brain vm:100 pve1 2026-01-02T03:04:05.0000000Z two nodes ran it\n", await File.ReadAllTextAsync(file));
    }

    [Fact]
    public async Task A_failing_command_is_reported_with_the_cause()
    {
        Assert.Contains("no line", await Command("/bin/sh", "-c", "echo no line >&2; exit 3").RaiseAsync(Real.Pve1, Split), StringComparison.Ordinal);
        Assert.Contains("no-such-pager", await Command("/no-such-pager").RaiseAsync(Real.Pve1, Split), StringComparison.Ordinal);
    }

    private static AlertCommand Command(params string[] command) => new(command, new HashSet<string> { Split.Kind }, Real.Patience, Real.Tools);
}
