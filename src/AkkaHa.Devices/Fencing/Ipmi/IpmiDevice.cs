using System.Globalization;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Fencing.Ipmi;

/// <summary>Switches a node through its BMC over IPMI. The chassis power state is read back as a proof.</summary>
internal sealed class IpmiDevice : IFenceDevice
{
    // ipmitool prints this if the BMC lacks a command, such as 'mc guid'. A retry would only delay fencing.
    private const string UnknownCommand = "IPMI command failed: Invalid command";

    private readonly IpmiSettings _settings;
    private readonly IToolRunner _tools;
    private readonly IpmitoolHome? _home;
    private readonly PowerSwitch _switch;
    private readonly DeviceQueryQueue _queries;
    private readonly BmcRestart _restart;
    private readonly LoginBackoff _logins;
    private volatile SessionOptions _session;

    public IpmiDevice(IpmiSettings settings, IToolRunner tools, TimeProvider time, IpmitoolHome? home = null)
    {
        _settings = settings;
        _home = home;
        _tools = tools;
        _switch = new PowerSwitch(this, settings.Timing, time, SendCommandAsync);
        _queries = new DeviceQueryQueue(time);
        _restart = new BmcRestart(time);
        _logins = new LoginBackoff([settings.PasswordFile], time);
        _session = new SessionOptions(settings.Cipher, WaitsLonger: false);
    }

    public string Name => _settings.Name;

    public string Kind => "ipmi";

    public bool ProvesOff => true;

    public bool ReadsMachine => true;

    LoginBackoff IFenceDevice.Logins => _logins;

    IEventLog IFenceDevice.EventLog =>
        new IpmiEventLog((node, arguments) => AskAsync(node, "event log", arguments, CancellationToken.None));

    private string Address => HostText.WithPort(_settings.Host, _settings.Port);

    public Task<IReadOnlyList<string>> CheckAsync(
        IReadOnlyCollection<NodeName> nodes, CancellationToken cancellationToken = default)
    {
        var problems = new List<string>();
        if (ToolPath.Find(_settings.Program) is null)
            problems.Add(
                $"IPMI device '{Name}': {new ToolMissingException(_settings.Program, ToolPath.PackageOf(_settings.Program)).Message}");
        if (SecretFile.Problem(_settings.PasswordFile) is { } problem)
            problems.Add($"IPMI device '{Name}': {problem}.");
        if (nodes.Count > 1)
            problems.Add(
                $"IPMI device '{Name}' is the BMC of a single host, but is assigned to {string.Join(", ", nodes)}.");
        return Task.FromResult<IReadOnlyList<string>>(problems);
    }

    public async Task<PowerReading> StatusAsync(NodeName node, CancellationToken cancellationToken = default)
    {
        var (result, problem) =
            await AskAsync(node, "status", ["chassis", "power", "status"], cancellationToken).ConfigureAwait(false);
        if (result is null)
        {
            _restart.NoteSilence();
            return PowerReading.Unknown(problem);
        }

        var text = result.Output.Trim();
        // "Chassis Power is off": the last word must be "on" or "off".
        var isOn = text.EndsWith(" on", StringComparison.OrdinalIgnoreCase);
        _restart.NoteAnswer(isOn);
        return isOn ? new PowerReading(PowerState.On, $"{node} is on, according to the BMC at {Address}.")
            : !text.EndsWith(" off", StringComparison.OrdinalIgnoreCase)
                ? PowerReading.Unknown(
                    $"{node}: the BMC of device '{Name}' ({Address}) answered '{text}' when asked for the power state.")
            : _restart.IsPossible
                ? PowerReading.Unknown(
                    $"{node}: the BMC of device '{Name}' ({Address}) reports off, but was just unreachable and may "
                    + "have restarted. It will be trusted in a few seconds.")
            : new PowerReading(PowerState.Off, $"{node} is off, according to the BMC at {Address}.");
    }

    public async Task<SystemUuid?> IdentifyAsync(NodeName node, CancellationToken cancellationToken = default)
    {
        var (result, _) = await AskAsync(node, "guid", ["mc", "guid"], cancellationToken).ConfigureAwait(false);
        // "System GUID  : a1b2c3d4-…", without dashes if ipmitool cannot determine the byte order.
        return result?.Output.Split('\n').Where(line => line.Contains("GUID", StringComparison.Ordinal))
            .Select(line => SystemUuid.Parse(line[(line.IndexOf(':', StringComparison.Ordinal) + 1)..]))
            .FirstOrDefault(uuid => uuid is not null);
    }

    public SystemUuid? ExpectedUuid => _settings.Uuid;

    public Task<FenceOutcome> OffAsync(NodeName node, CancellationToken cancellationToken = default) =>
        _switch.ToAsync(node, PowerState.Off, cancellationToken);

    public Task<FenceOutcome> OnAsync(NodeName node, CancellationToken cancellationToken = default) =>
        _switch.ToAsync(node, PowerState.On, cancellationToken);

    private async Task<PowerReply> SendCommandAsync(NodeName node, PowerState wanted, CancellationToken cancellationToken)
    {
        var action = wanted == PowerState.Off ? "off" : "on";
        var (result, problem) = await RunAsync(node, action, ["chassis", "power", action], cancellationToken).ConfigureAwait(false);
        if (result is null)
            return new PowerReply(false, problem);
        _restart.NoteAnswer(isOn: false);
        // A BMC also answers OK if it believes that there is nothing to switch.
        var mayBeUnchanged = _restart.IsPossible
            && (await StatusAsync(node, cancellationToken).ConfigureAwait(false)).State != PowerState.On;
        return new PowerReply(true, result.Output.Trim(), IsUnchanged: mayBeUnchanged);
    }

    private Task<(ToolResult? Result, string Problem)> AskAsync(
        NodeName node, string action, string[] arguments, CancellationToken cancellationToken)
    {
        var known = _logins.Last;
        return _queries.AskAsync(
            () => _logins.RefusalAfter(known) is { } refusal
                ? Task.FromResult<(ToolResult? Result, string Problem)>((null, refusal))
                : RunAsync(node, action, arguments, cancellationToken),
            answer => answer.Result is not null
                || answer.Problem.Contains(UnknownCommand, StringComparison.Ordinal)
                || _logins.RefusalAfter(known) is not null,
            cancellationToken);
    }

    private async Task<(ToolResult? Result, string Problem)> RunAsync(
        NodeName node, string action, string[] arguments, CancellationToken cancellationToken)
    {
        if (SecretFile.Problem(_settings.PasswordFile) is { } problem)
            return (null, $"{node}: the BMC of device '{Name}' ({Address}) was not contacted: {problem}.");
        try
        {
            var login = _logins.Begin();
            var result = await CallAsync(arguments, cancellationToken).ConfigureAwait(false);
            var ended = IpmiLogin.Of(result);
            var isAnswered = ended == LoginResult.Accepted;
            // A BMC that is busy with another node refuses at once.
            if (!isAnswered && result.Elapsed >= TimeSpan.FromSeconds(_settings.PacketSeconds))
                _restart.NoteSilence();
            var detail = isAnswered ? ""
                : ended == LoginResult.Refused ? Refusal(node)
                : Failure(node, action, result);
            _logins.Note(login, ended, detail);
            return (isAnswered ? result : null, detail);
        }
        catch (ToolMissingException e)
        {
            return (null, $"{node}: the BMC of device '{Name}' ({Address}) cannot be contacted. {e.Message}");
        }
    }

    private async Task<ToolResult> CallAsync(string[] arguments, CancellationToken cancellationToken)
    {
        var session = _session;
        var result = await _tools.RunAsync(Command(session, arguments), cancellationToken).ConfigureAwait(false);
        var next = session.After(result, _settings);
        if (next.Cipher != session.Cipher)
        {
            result = await _tools.RunAsync(Command(next, arguments), cancellationToken).ConfigureAwait(false);
            // A BMC without a free session refuses as well. Only success shows that the cipher was the cause.
            next = result.Succeeded ? next : session;
        }

        _session = next;
        return result;
    }

    private ToolCommand Command(SessionOptions session, string[] arguments) => new(
        _settings.Program,
        [
            // Without -v, ipmitool prints the same error for a closed port and for a wrong password.
            "-v", "-I", _settings.Interface, "-H", _settings.Host, "-p", Number(_settings.Port),
            "-U", _settings.User, "-f", _settings.PasswordFile, "-L", _settings.Privilege,
            .. session.Arguments(_settings),
            .. arguments,
        ],
        _settings.Timing.CallTimeout)
    {
        Environment = _home?.Environment ?? new Dictionary<string, string?>(),
    };

    private string Refusal(NodeName node) =>
        $"{node}: the BMC of device '{Name}' ({Address}) refuses the user '{_settings.User}' with the password in "
        + $"{_settings.PasswordFile} and the privilege {_settings.Privilege}.";

    // Some BMCs do not answer a wrong login or cipher at all, so list every cause.
    private string Failure(NodeName node, string action, ToolResult result) =>
        $"{node}: the BMC of device '{Name}' ({Address}) did not answer '{action}' "
        + string.Create(CultureInfo.InvariantCulture, $"within {result.Elapsed.TotalSeconds:0.0} s. ")
        + $"Check that the BMC has power and network and that address, port, user '{_settings.User}', "
        + $"the password in {_settings.PasswordFile}, "
        + $"cipher {_session.Cipher?.ToString(CultureInfo.InvariantCulture) ?? "(ipmitool's default)"} and privilege "
        + $"{_settings.Privilege} are right"
        + (result.TimedOut ? " (ipmitool hung and was killed)." : $" (ipmitool: {result.LastWords}).");

    private static string Number(int value) => value.ToString(CultureInfo.InvariantCulture);
}
