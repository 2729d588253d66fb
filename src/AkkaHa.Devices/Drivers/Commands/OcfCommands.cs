using AkkaHa.Devices.Inventory.Records;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Commands;

/// <summary>
/// An OCF resource agent (Open Cluster Framework resource agent API 1.1). The action is its argument, and parameters
/// are passed in the environment as <c>OCF_RESKEY_*</c>. <c>monitor</c> exits with 0 if the resource runs, with 7 if it
/// does not, and with 1 if it has failed and must be stopped.
/// </summary>
/// <param name="agent">The agent's path, for example <c>/usr/lib/ocf/resource.d/heartbeat/VirtualDomain</c>.</param>
/// <param name="parameters">
/// Its parameters. In a value, <c>{name}</c>, <c>{uuid}</c>, <c>{disk}</c> (the boot disk) and <c>{memory}</c> (MiB)
/// are replaced with those of the guest.
/// </param>
/// <param name="root">The directory of the agents' shared library.</param>
internal sealed class OcfCommands(
    string agent, IReadOnlyDictionary<string, string> parameters, string root = OcfCommands.DefaultRoot) : GuestCommands
{
    public const string DefaultRoot = "/usr/lib/ocf";

    private const int GenericError = 1;
    private const int NotInstalled = 5;
    private const int NotRunning = 7;
    private const int RunningPromoted = 8;
    private const int FailedPromoted = 9;
    private const int Degraded = 190;
    private const int DegradedPromoted = 191;

    // Agents spend most of their timeout on a graceful shutdown, and use force only then.
    private static readonly TimeSpan KillTimeout = TimeSpan.FromSeconds(2);

    public override string Kind => "ocf";

    public override string Description => $"guests run by the OCF agent {agent}";

    public override bool HasIdempotentStop => true;

    public override IReadOnlyList<string> Origin =>
        [agent, root, .. parameters.SelectMany(parameter => new[] { parameter.Key, parameter.Value })];

    public override GuestCommands With(IReadOnlyList<string> origin) =>
        new OcfCommands(origin[0], origin.Skip(2).Chunk(2).ToDictionary(pair => pair[0], pair => pair[1]), origin[1])
        {
            MonitorInterval = MonitorInterval,
        };

    public TimeSpan MonitorInterval { get; init; } = TimeSpan.FromSeconds(1);

    public override ToolCommand Call(GuestAction action, GuestRecord guest, TimeSpan timeout)
    {
        var environment = new Dictionary<string, string?>
        {
            ["OCF_ROOT"] = root,
            ["OCF_RA_VERSION_MAJOR"] = "1",
            ["OCF_RA_VERSION_MINOR"] = "1",
            ["OCF_RESOURCE_INSTANCE"] = guest.Name,
            ["OCF_RESOURCE_TYPE"] = Path.GetFileName(agent),
            ["OCF_RESOURCE_PROVIDER"] = Path.GetFileName(Path.GetDirectoryName(agent)),
            ["OCF_RESKEY_CRM_meta_timeout"] = Number(
                (int)(action == GuestAction.Kill && KillTimeout < timeout ? KillTimeout : timeout).TotalMilliseconds),
            // Many agents treat a monitor without an interval as a probe, which checks less thoroughly.
            ["OCF_RESKEY_CRM_meta_interval"] = Number(
                action == GuestAction.Status && guest.HasStarted ? (int)MonitorInterval.TotalMilliseconds : 0),
        };
        foreach (var (name, value) in parameters)
            environment["OCF_RESKEY_" + name] = Filled(value, guest);
        return new ToolCommand(agent, [ActionName(action)], timeout) { Environment = environment };
    }

    public override GuestStatus StatusOf(ToolResult result) => result switch
    {
        { TimedOut: true } => GuestStatus.Unknown,
        { Exit.Code: 0 or RunningPromoted or Degraded or DegradedPromoted } => GuestStatus.Running,
        { Exit.Code: NotRunning } => GuestStatus.NotRunning,
        { Exit.Code: GenericError or FailedPromoted } => GuestStatus.Failed,
        _ => GuestStatus.Unknown,
    };

    public override bool IsNotInstalled(ToolResult result) => result.Exit.Code == NotInstalled;

    // The API has no kill action. An agent's stop must stop the resource, by force if necessary.
    private static string ActionName(GuestAction action) => action switch
    {
        GuestAction.Start => "start",
        GuestAction.Status => "monitor",
        _ => "stop",
    };

    private static string Filled(string value, GuestRecord guest) => value
        .Replace("{name}", guest.Name, StringComparison.Ordinal)
        .Replace("{uuid}", guest.Definition.Uuid.ToString(), StringComparison.Ordinal)
        .Replace("{disk}", guest.Definition.Disks[0].Path, StringComparison.Ordinal)
        .Replace("{memory}", Number(guest.Definition.MemoryMib), StringComparison.Ordinal);
}
