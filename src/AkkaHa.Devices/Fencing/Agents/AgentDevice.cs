using System.ComponentModel;
using System.Text;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Fencing.Agents;

/// <summary>
/// Switches nodes with a ClusterLabs fence agent. Parameters go to its standard input as <c>key=value</c> lines. Exit
/// codes: 0 for success or "on", 2 for "off" (<c>status</c> only), 1 for any error.
/// </summary>
internal sealed class AgentDevice : IFenceDevice
{
    private const int StatusOff = 2;

    // A device that is only busy with other nodes does not fail for this long.
    private static readonly TimeSpan LongestContention = TimeSpan.FromSeconds(30);

    private readonly AgentSettings _settings;
    private readonly IToolRunner _tools;
    private readonly PowerSwitch _switch;
    private readonly DeviceQueryQueue _queries;
    private readonly LoginBackoff? _logins;
    private AgentMetadata? _metadata;

    public AgentDevice(AgentSettings settings, IToolRunner tools, TimeProvider time)
    {
        _settings = settings;
        _tools = tools;
        _switch = new PowerSwitch(this, settings.Timing, time, SendCommandAsync);
        _queries = new DeviceQueryQueue(time);
        _logins = settings.SecretFiles.Count > 0 ? new LoginBackoff(settings.SecretFiles.Values, time) : null;
    }

    public string Name => _settings.Name;

    public string Kind => "agent";

    public string Means => $"agent {Path.GetFileName(_settings.Agent)}";

    public bool ReadsMachine => _settings.IsOfBmc;

    public bool ProvesOff => _settings.ProvesOff ?? !IsKnownNotToReadPower;

    LoginBackoff? IFenceDevice.Logins => _logins;

    private bool IsKnownNotToReadPower =>
        PowerlessAgents.Contains(_settings.Agent, _settings.Parameters) || _metadata?.IsForFabric == true;

    public async Task<IReadOnlyList<string>> CheckAsync(
        IReadOnlyCollection<NodeName> nodes, CancellationToken cancellationToken = default)
    {
        var (metadata, problem) = await MetadataAsync(cancellationToken).ConfigureAwait(false);
        if (metadata is null)
            return [problem];
        var given = _settings.Parameters.Keys.Concat(_settings.SecretFiles.Keys).ToHashSet(StringComparer.Ordinal);
        var problems = metadata.Problems(given).Select(FormatProblem).ToList();
        var hasCommonPlug = given.Contains("plug") || given.Contains("port");
        if (metadata.Plug is { IsRequired: true })
            problems.AddRange(nodes.Where(node => !_settings.Plugs.ContainsKey(node) && !hasCommonPlug)
                .Select(node => FormatProblem($"no plug is configured for {node}")));
        // SNMP before version 3 has no password, and agents then fall back to the community "private".
        if (metadata.Parameters.ContainsKey("community") && !given.Contains("community") && given.Contains("password")
            && !UsesSnmp3())
            problems.Add(FormatProblem(
                "the SNMP community is missing: set secret-files.community to a file that contains it (a password "
                + "applies only to snmp_version = 3)"));
        problems.AddRange(_settings.SecretFiles.Values.Select(SecretFile.Problem).OfType<string>().Select(FormatProblem));
        return problems;
    }

    public async Task<PowerReading> StatusAsync(NodeName node, CancellationToken cancellationToken = default)
    {
        var (result, problem) = await _queries.AskAsync(
            () => CallAsync(node, "status", cancellationToken),
            answer => IsAnswer(answer.Result) || _logins?.FailingFor > LongestContention,
            cancellationToken).ConfigureAwait(false);
        return result switch
        {
            null => PowerReading.Unknown(problem),
            { TimedOut: false, Exit.Code: 0 } =>
                new PowerReading(PowerState.On, $"{node} is on, according to {_settings.Agent} (device '{Name}')."),
            { TimedOut: false, Exit.Code: StatusOff } when SaysOff(result) =>
                new PowerReading(PowerState.Off, $"{node} is off, according to {_settings.Agent} (device '{Name}')."),
            _ => PowerReading.Unknown(Failure(node, "status", result)),
        };
    }

    private static bool IsAnswer(ToolResult? result) => result is { TimedOut: false, Exit.Code: 0 or StatusOff };

    // Agents, shells and interpreters also exit with 2 on a usage error, but then print a message. ClusterLabs agents
    // print "Status: OFF".
    private static bool SaysOff(ToolResult result) =>
        result.Output.Split('\n').Any(line => line.TrimEnd().EndsWith("OFF", StringComparison.OrdinalIgnoreCase))
        || (string.IsNullOrWhiteSpace(result.Output) && string.IsNullOrWhiteSpace(result.Error));

    public Task<FenceOutcome> OffAsync(NodeName node, CancellationToken cancellationToken = default) =>
        _switch.ToAsync(node, PowerState.Off, cancellationToken);

    public Task<FenceOutcome> OnAsync(NodeName node, CancellationToken cancellationToken = default) =>
        _switch.ToAsync(node, PowerState.On, cancellationToken);

    private bool UsesSnmp3() =>
        _settings.Parameters.Any(given => (AgentMetadata.NameOf(given.Key), given.Value) is ("snmp_version", "3"));

    private string FormatProblem(string problem) => $"Agent device '{Name}' ({_settings.Agent}): {problem}.";

    private async Task<(AgentMetadata? Metadata, string Problem)> MetadataAsync(CancellationToken cancellationToken)
    {
        if (_metadata is { } known)
            return (known, "");
        try
        {
            var command = new ToolCommand(_settings.Agent, [], _settings.Timing.CallTimeout)
            {
                Input = "action=metadata\n",
            };
            var result = await _tools.RunAsync(command, cancellationToken).ConfigureAwait(false);
            if (!result.Succeeded)
                return (null, FormatProblem($"its metadata could not be read ({Cause(result)})"));
            return (_metadata = AgentMetadata.Parse(result.Output), "");
        }
        catch (Exception e) when (e is ToolMissingException or Win32Exception or FormatException)
        {
            return (null, FormatProblem(e.Message.TrimEnd('.')));
        }
    }

    private async Task<PowerReply> SendCommandAsync(NodeName node, PowerState wanted, CancellationToken cancellationToken)
    {
        var action = wanted == PowerState.Off ? "off" : "on";
        var (result, problem) = await CallAsync(node, action, cancellationToken).ConfigureAwait(false);
        return result is null ? new PowerReply(false, problem)
            // The ClusterLabs agent library reads the state first, and prints this if it has nothing to switch.
            : result.Succeeded
                ? new PowerReply(true, "", IsUnchanged: result.Output.Contains("Success: Already", StringComparison.Ordinal))
            : result is { TimedOut: false, Exit.Code: StatusOff } ? new PowerReply(false, Failure(node, action, result)
                + " This is also its exit code for the status 'off', so its status is not trusted.", IsBroken: true)
            : new PowerReply(false, Failure(node, action, result));
    }

    private async Task<(ToolResult? Result, string Problem)> CallAsync(
        NodeName node, string action, CancellationToken cancellationToken)
    {
        if (_settings.SecretFiles.Values.Select(SecretFile.Problem)
                .FirstOrDefault(problem => problem is not null) is { } secretProblem)
            return (null, $"{node}: agent device '{Name}' was not called: {secretProblem}.");
        // Needed only to choose between the parameter names "plug" and "port". The default is the newer "plug".
        var (metadata, _) = await MetadataAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            var login = _logins?.Begin();
            var command = new ToolCommand(_settings.Agent, [], _settings.Timing.CallTimeout)
            {
                Input = Input(node, action, metadata),
            };
            var result = await _tools.RunAsync(command, cancellationToken).ConfigureAwait(false);
            // Agents report a wrong password like any other failure.
            if (IsAnswer(result))
                _logins?.Note(login!, LoginResult.Accepted);
            else if (!result.TimedOut)
                _logins?.Note(login!, LoginResult.Failed, Failure(node, action, result));
            return (result, "");
        }
        catch (Exception e) when (e is ToolMissingException or Win32Exception)
        {
            return (null, $"{node}: agent device '{Name}' cannot be called. {e.Message}");
        }
    }

    private string Input(NodeName node, string action, AgentMetadata? metadata)
    {
        var lines = new StringBuilder().Append("action=").Append(action).Append('\n');
        // Settings imported from Pacemaker may include an action, which would power the node off at every reading.
        foreach (var (name, value) in _settings.Parameters.Where(parameter => AgentMetadata.NameOf(parameter.Key) != "action"))
            lines.Append(name).Append('=').Append(value).Append('\n');
        foreach (var (name, path) in _settings.SecretFiles)
            lines.Append(name).Append('=').Append(SecretFile.Read(path)).Append('\n');
        if (_settings.Plugs.TryGetValue(node, out var plug))
            lines.Append(metadata?.Plug?.Name ?? "plug").Append('=').Append(plug).Append('\n');
        return lines.ToString();
    }

    private string Failure(NodeName node, string action, ToolResult result) =>
        $"{node}: {_settings.Agent} (device '{Name}') failed at '{action}': {Cause(result)}. "
        + "Check the device's address, credentials and plug.";

    private string Cause(ToolResult result)
    {
        if (result.TimedOut)
            return FormattableString.Invariant(
                $"it timed out after {_settings.Timing.CallTimeout.TotalSeconds:0.#} s and was killed");
        // "2026-01-01 10:00:00,123 ERROR: Failed: …"
        var errors = result.Error.Split('\n')
            .Where(line => line.Contains("ERROR:", StringComparison.Ordinal)
                && !line.Contains("for usage", StringComparison.Ordinal))
            .Select(line => line[(line.IndexOf("ERROR:", StringComparison.Ordinal) + 6)..].Trim()).ToList();
        return Redact(errors.Count > 0 ? string.Join("; ", errors) : $"it {result.Exit}, saying '{result.LastWords}'");
    }

    // A verbose agent echoes its parameters, and secrets must not reach a log.
    private string Redact(string text)
    {
        foreach (var path in _settings.SecretFiles.Values.Where(path => SecretFile.Problem(path) is null))
            text = text.Replace(SecretFile.Read(path), "(secret)", StringComparison.Ordinal);
        return text;
    }
}
