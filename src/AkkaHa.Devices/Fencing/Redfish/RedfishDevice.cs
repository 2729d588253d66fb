using System.Net;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Security;

namespace AkkaHa.Devices.Fencing.Redfish;

/// <summary>Switches a node through its BMC over Redfish. The system's power state is read back as a proof.</summary>
internal sealed class RedfishDevice : IFenceDevice
{
    // The other types ask the operating system, which may hang, or toggle the power.
    private const string ForceOff = "ForceOff";

    // A reading of "off" is followed at once by a request for the UUID, which came in the same reply.
    private static readonly TimeSpan UuidTtl = TimeSpan.FromMilliseconds(100);

    private readonly RedfishSettings _settings;
    private readonly TimeProvider _time;
    private readonly BmcRestart _restart;
    private readonly RedfishClient _client;
    private readonly RedfishAccount _account;
    private readonly PowerSwitch _switch;
    private readonly LoginBackoff _logins;
    private volatile Task _status = Task.CompletedTask;
    private Func<NodeName, SystemUuid?> _hostUuid = _ => null;
    private volatile Selection? _last;

    public RedfishDevice(RedfishSettings settings, TimeProvider time)
    {
        (_settings, _time, _restart) = (settings, time, new BmcRestart(time));
        _client = new RedfishClient(settings, Password, time) { OnOutage = _restart.NoteSilence };
        _logins = new LoginBackoff([settings.PasswordFile], time);
        _account = new RedfishAccount(_client, settings.User);
        _switch = new PowerSwitch(this, settings.Timing, time, SendCommandAsync);
    }

    public string Name => _settings.Name;

    public string Kind => "redfish";

    public bool ProvesOff => true;

    public bool ReadsMachine => true;

    public SystemUuid? ExpectedUuid => _settings.Uuid;

    LoginBackoff IFenceDevice.Logins => _logins;

    void IFenceDevice.SelectBy(Func<NodeName, SystemUuid?> hostUuid) => _hostUuid = hostUuid;

    public Task<IReadOnlyList<string>> CheckAsync(
        IReadOnlyCollection<NodeName> nodes, CancellationToken cancellationToken = default)
    {
        var problems = new List<string>();
        if (SecretFile.Problem(_settings.PasswordFile) is { } problem)
            problems.Add($"Redfish device '{Name}': {problem}.");
        if (nodes.Count > 1)
            problems.Add($"Redfish device '{Name}' controls one host, but is assigned to {string.Join(", ", nodes)}.");
        return Task.FromResult<IReadOnlyList<string>>(problems);
    }

    public Task<PowerReading> StatusAsync(NodeName node, CancellationToken cancellationToken = default)
    {
        var reading = ReadPowerAsync(node, cancellationToken);
        _status = reading;
        return reading;
    }

    private async Task<PowerReading> ReadPowerAsync(NodeName node, CancellationToken cancellationToken)
    {
        try
        {
            var system = await ReadAsync(node, cancellationToken).ConfigureAwait(false);
            return system.Power switch
            {
                PowerState.Unknown => PowerReading.Unknown(About(node, $"reports the power state '{system.PowerText}'")),
                PowerState.Off when _restart.IsPossible => PowerReading.Unknown(About(
                    node, "reports off, but may have just restarted. It will be trusted in a few seconds")),
                var state => new(state, $"{node} is {state.Word()}, according to the BMC at {_settings.Origin.Authority}."),
            };
        }
        catch (RedfishException e)
        {
            return PowerReading.Unknown(About(node, e.Message));
        }
    }

    public async Task<SystemUuid?> IdentifyAsync(NodeName node, CancellationToken cancellationToken = default)
    {
        if (await IsRefusedMeanwhileAsync(cancellationToken).ConfigureAwait(false))
            return null;
        try
        {
            return _last is { } last && _time.GetElapsedTime(last.ReadAt) < UuidTtl
                ? last.System.Uuid
                : (await ReadAsync(node, cancellationToken).ConfigureAwait(false)).Uuid;
        }
        catch (RedfishException)
        {
            return null;
        }
    }

    public Task<FenceOutcome> OffAsync(NodeName node, CancellationToken cancellationToken = default) =>
        _switch.ToAsync(node, PowerState.Off, cancellationToken);

    public Task<FenceOutcome> OnAsync(NodeName node, CancellationToken cancellationToken = default) =>
        _switch.ToAsync(node, PowerState.On, cancellationToken);

    async Task<string?> IFenceDevice.SwitchProblemAsync(NodeName node, CancellationToken cancellationToken)
    {
        if (await IsRefusedMeanwhileAsync(cancellationToken).ConfigureAwait(false))
            return null;
        using var timeout = new CancellationTokenSource(_settings.Timing.CallTimeout, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            var system = await ReadAsync(node, either.Token).ConfigureAwait(false);
            var types = await system.ResetTypesAsync(_client, either.Token).ConfigureAwait(false);
            // A BMC may advertise only the types that suit the current state.
            var lacksForceOff = system.Power == PowerState.On && types.Count > 0 && !types.Contains(ForceOff);
            if (system.ResetTarget is null || lacksForceOff)
                return About(node, $"does not offer the reset type {ForceOff}, so it cannot fence");
            return await _account.MissingPrivilegeAsync(either.Token).ConfigureAwait(false) is { } privilege
                ? About(node, $"does not let '{_settings.User}' switch power. Give that account the privilege {privilege}")
                : null;
        }
        catch (Exception e) when (e is RedfishException or OperationCanceledException)
        {
            // A BMC may hide its accounts. One that does not work at all fails the power reading.
            cancellationToken.ThrowIfCancellationRequested();
            return null;
        }
    }

    // A test asks three questions at once. The power reading logs in first, so that a wrong password is sent once.
    private async Task<bool> IsRefusedMeanwhileAsync(CancellationToken stop)
    {
        var known = _logins.Last;
        await _status.WaitAsync(stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return _logins.RefusalAfter(known) is not null;
    }

    private async Task<PowerReply> SendCommandAsync(NodeName node, PowerState wanted, CancellationToken stop)
    {
        RedfishSystem? system = null;
        try
        {
            system = await ReadAsync(node, stop).ConfigureAwait(false);
            var type = wanted == PowerState.Off
                ? ForceOff
                : OnType(await system.ResetTypesAsync(_client, stop).ConfigureAwait(false));
            var target = system.ResetTarget ?? throw new RedfishException($"offers no reset action for {system.Path}");
            await _client.PostAsync(target, new() { ["ResetType"] = type }, stop).ConfigureAwait(false);
        }
        catch (RedfishException e)
        {
            // Many BMCs refuse a command that would change nothing.
            if (system?.Power != wanted || e.Status is not (HttpStatusCode.Conflict or HttpStatusCode.BadRequest))
                return new PowerReply(false, About(node, e.Message));
        }

        return new PowerReply(true, "", IsUnchanged: _restart.IsPossible);
    }

    private static string OnType(List<string> offered) =>
        offered.Contains("ForceOn") && !offered.Contains("On") ? "ForceOn" : "On";

    private async Task<RedfishSystem> ReadAsync(NodeName node, CancellationToken stop)
    {
        var (wanted, login) = (_settings.Uuid ?? _hostUuid(node), _logins.Begin());
        try
        {
            var system = await ReadKnownAsync(wanted, stop).ConfigureAwait(false)
                ?? Select(await RedfishSystem.ListAsync(_client, stop).ConfigureAwait(false), wanted);
            _last = new(system, wanted, _time.GetTimestamp());
            _restart.NoteAnswer(system.Power == PowerState.On);
            _logins.Note(login, LoginResult.Accepted);
            return system;
        }
        catch (RedfishException e) when (e.Status == HttpStatusCode.Unauthorized)
        {
            _logins.Note(login, LoginResult.Refused, About(node, e.Message));
            throw;
        }
    }

    // Null if the system must be selected again, because the node or the path now has another one.
    private async Task<RedfishSystem?> ReadKnownAsync(SystemUuid? wanted, CancellationToken stop)
    {
        if (_last is not { } last || (last.Wanted != wanted && !last.System.Is(wanted)))
            return null;
        var system = last.System with { Resource = await _client.TryGetAsync(last.System.Path, stop).ConfigureAwait(false) };
        return system.Resource.IsObject && system.Uuid == last.System.Uuid ? system : null;
    }

    private RedfishSystem Select(List<RedfishSystem> systems, SystemUuid? wanted)
    {
        if (systems.FindAll(system => system.Is(wanted)) is [var match])
            return match;
        // A GPU board is a system too, but cannot be reset. PowerOwners judges the UUID of the only real one.
        var hosts = systems.Count == 1 ? systems : systems.FindAll(system => system.ResetTarget is not null);
        if (_settings.Uuid is null && hosts is [var only])
            return only;
        var found = string.Join(", ", systems.Select(system => $"{system.Uuid} ({system.Path})").DefaultIfEmpty("none"));
        throw new RedfishException(
            "has no system that is known to be this node. "
            + $"Set akkaha.fencing.devices.{Name}.uuid to its UUID; found: {found}");
    }

    private string Password() => SecretFile.Problem(_settings.PasswordFile) is { } problem
        ? throw new RedfishException($"was not contacted: {problem}")
        : SecretFile.Read(_settings.PasswordFile);

    private string About(NodeName node, string predicate) =>
        $"{node}: the BMC of device '{Name}' ({_settings.Origin.Authority}) {predicate}.";

    private sealed record Selection(RedfishSystem System, SystemUuid? Wanted, long ReadAt);
}
