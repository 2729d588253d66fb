using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Fencing.Agents;

/// <summary>
/// A device with the parameters of <c>fence_scsi</c> or <c>fence_mpath</c>. Only nodes with a registered key can write
/// to the reserved LUNs, and any of them can remove the key of another.
/// </summary>
/// <remarks>
/// The agent only checks the parameters. Its status ignores the reservation, its "on" reserves whoever is cut off by
/// that, and since version 4.13 the "off" of <c>fence_scsi</c> registers the caller, even a fenced one.
/// </remarks>
internal sealed class ReservationDevice : IFenceDevice
{
    private readonly AgentDevice _agent;
    private readonly ReservedLuns _luns;
    private readonly PowerSwitch _switch;
    private readonly NodeName _self;
    private readonly TimeSpan _timeout;
    private readonly TimeProvider _time;

    public ReservationDevice(AgentSettings settings, FenceHost host)
    {
        (_self, _timeout, _time) = (host.Self, settings.Timing.CallTimeout, host.Time);
        _agent = new AgentDevice(settings, host.Tools, host.Time);
        _luns = new ReservedLuns(settings, host.Tools, host.Self);
        _switch = new PowerSwitch(this, settings.Timing, host.Time, (node, _, stop) => RemoveKeysAsync(node, stop));
    }

    public string Name => _agent.Name;

    public string Kind => _agent.Kind;

    public string Means => _agent.Means;

    public bool ProvesOff => _agent.ProvesOff;

    public bool MayBeOutlet => false;

    public bool SwitchesPower => false;

    ReservedLuns? IFenceDevice.Luns => _luns;

    public Task<IReadOnlyList<string>> CheckAsync(
        IReadOnlyCollection<NodeName> nodes, CancellationToken cancellationToken = default) =>
        _agent.CheckAsync(nodes, cancellationToken);

    public Task<PowerReading> StatusAsync(NodeName node, CancellationToken cancellationToken = default) =>
        WithLunsAsync(node, (luns, _) => Task.FromResult(Reading(luns, node)), PowerReading.Unknown, cancellationToken);

    public Task<FenceOutcome> OffAsync(NodeName node, CancellationToken cancellationToken = default) =>
        _switch.ToAsync(node, PowerState.Off, cancellationToken);

    // Only Unfencing knows when a key is safe to register.
    public Task<FenceOutcome> OnAsync(NodeName node, CancellationToken cancellationToken = default) =>
        Task.FromResult(new FenceOutcome(
            PowerState.On, FenceVerdict.Failed, IsProof: false,
            $"Device '{Name}' switches no power; {node} registers its key when it has joined.", TimeSpan.Zero));

    private Task<PowerReply> RemoveKeysAsync(NodeName node, CancellationToken cancellationToken) => WithLunsAsync(
        node,
        async (luns, stop) =>
        {
            if (node == _self)
                return new PowerReply(false, $"{node} cannot remove its own key with device '{Name}'.");
            // Without a proof to follow, its guests would lose their disks and still not be recovered.
            if (luns.Exists(lun => KeyProof.DefectOf(lun, _self) is not null))
                return new PowerReply(false, Reading(luns, node).Detail);
            var withKey = luns.FindAll(lun => lun.Registered.Contains(node));
            foreach (var lun in withKey)
                await _luns.PreemptAsync(lun.Lun, node, stop).ConfigureAwait(false);
            return new PowerReply(true, "", IsUnchanged: withKey.Count == 0);
        },
        problem => new PowerReply(false, problem),
        cancellationToken);

    /// <summary>Reads every LUN and uses the result, all within the time limit of one call.</summary>
    private async Task<T> WithLunsAsync<T>(
        NodeName node, Func<List<LunKeys>, CancellationToken, Task<T>> use, Func<string, T> fail,
        CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(_timeout, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            // A node without a configured key would read as excluded.
            await _luns.KeyOfAsync(node, either.Token).ConfigureAwait(false);
            List<LunKeys> luns = [];
            foreach (var lun in await _luns.ListAsync(either.Token).ConfigureAwait(false))
                luns.Add(await _luns.ReadAsync(lun, either.Token).ConfigureAwait(false));
            return await use(luns, either.Token).ConfigureAwait(false);
        }
        catch (IOException e)
        {
            return fail($"{node}: device '{Name}' failed: {e.Message.TrimEnd('.')}. Check its LUNs and plugs.");
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return fail($"{node}: the LUNs of device '{Name}' did not respond in time. Check the paths of {_self}.");
        }
    }

    private PowerReading Reading(List<LunKeys> luns, NodeName node)
    {
        const string Remedy = "A node registers when it has no guest: see 'Reservations' in san.md.";
        var (verdict, cause) = KeyProof.Judge(luns, _self, node);
        var lun = $"{cause.Lun} of device '{Name}'";
        return verdict switch
        {
            KeyVerdict.Excluded => new(PowerState.Off, $"{node} has no key on the reserved LUNs of device '{Name}'."),
            KeyVerdict.Registered => new(PowerState.On, $"{node} has a key on all LUNs of device '{Name}'."),
            KeyVerdict.PartlyRegistered => PowerReading.Unknown($"{node} has keys, but none on {lun}. {Remedy}"),
            KeyVerdict.Unreserved => PowerReading.Unknown(
                $"{lun} is not reserved, so it fences no host. It is reserved once all online nodes have a key on it"
                + $"{(cause.Registered.Contains(node) ? "" : $", and {node} has none")}. {Remedy}"),
            KeyVerdict.ReservedForHolder => PowerReading.Unknown(
                $"{lun} is reserved for a single host by another program. "
                + $"For its key, run: {_luns.Program} -i -r -d {cause.Lun}"),
            KeyVerdict.UnknownKey => PowerReading.Unknown(
                $"{lun} has the key 0x{cause.UnknownKey:x}, which is no node's plug, so any host may own it. If none "
                + $"needs it, run: {_luns.Program} -o --preempt-abort --prout-type=5 --param-rk=OWN-KEY "
                + $"--param-sark={cause.UnknownKey:x} -d {cause.Lun}"),
            KeyVerdict.ReaderWithoutKey => PowerReading.Unknown(
                $"{_self} has no key on {lun}, so it cannot fence with it. {Remedy}"),
            _ => throw new InvariantViolation($"{verdict} is no known verdict"),
        };
    }
}
