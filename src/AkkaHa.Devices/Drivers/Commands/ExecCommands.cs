using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Inventory.Records;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Commands;

/// <summary>
/// An operator's command, called as <c>COMMAND start|stop|kill|status NAME</c>. The environment describes the guest:
/// <c>AKKAHA_UUID</c>, <c>AKKAHA_TOKEN</c>, <c>AKKAHA_MEMORY_MIB</c>, <c>AKKAHA_CPUS</c>, <c>AKKAHA_DISKS</c> (one path
/// per line). Exit code 0 means done or running. For <c>status</c>, 3 means not running, as in init scripts. Any other
/// code is an error, with its cause on standard error.
/// </summary>
/// <param name="command">Program and leading arguments. Never a secret: all users of the host can read them.</param>
internal sealed class ExecCommands(IReadOnlyList<string> command) : GuestCommands
{
    private const int StatusNotRunning = 3;

    public override string Kind => "exec";

    public override string Description => $"guests run by {string.Join(' ', command)}";

    public override bool HasIdempotentStop => false;

    public override IReadOnlyList<string> Origin => command;

    public override GuestCommands With(IReadOnlyList<string> origin) => new ExecCommands(origin);

    public override ToolCommand Call(GuestAction action, GuestRecord guest, TimeSpan timeout) =>
        new(command[0], [.. command.Skip(1), action.ToString().ToLowerInvariant(), guest.Name], timeout)
        {
            Environment = new Dictionary<string, string?>
            {
                ["AKKAHA_UUID"] = guest.Definition.Uuid.ToString(),
                [GuestToken.Variable] = GuestToken.Format(guest.Token),
                ["AKKAHA_MEMORY_MIB"] = Number(guest.Definition.MemoryMib),
                ["AKKAHA_CPUS"] = Number(guest.Definition.Cpus),
                ["AKKAHA_DISKS"] = string.Join('\n', guest.Definition.Disks.Select(d => d.Path)),
            },
        };

    public override GuestStatus StatusOf(ToolResult result) => result switch
    {
        { TimedOut: true } => GuestStatus.Unknown,
        { Exit.Code: 0 } => GuestStatus.Running,
        { Exit.Code: StatusNotRunning } => GuestStatus.NotRunning,
        _ => GuestStatus.Unknown,
    };
}
