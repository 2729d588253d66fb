using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Failures;

/// <summary>Decides when the CRM has a guest's storage clients registered, and when it fences them.</summary>
internal sealed class StorageFenceSchedule(Func<ManagerSettings> settings)
{
    /// <summary>How long a storage fence waits if a node fence is likely, since that also kills the guest.</summary>
    public static readonly TimeSpan HeadStart = TimeSpan.FromSeconds(5);

    public static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(5);

    /// <summary>Registration repeats: it is not acknowledged, and a platform can restart a guest in place.</summary>
    public static readonly TimeSpan RegistrationInterval = TimeSpan.FromSeconds(15);

    private Dictionary<GuestInstance, TimeSpan> _fenceAt = [];
    private HashSet<GuestInstance> _registered = [];
    private ClusterState? _registeredFor;
    private TimeSpan _repeatAt;

    /// <summary>The running instances whose nodes are to register their clients now.</summary>
    public List<GuestInstance> DueRegistrations(ClusterState committed, TimeSpan now)
    {
        if (now >= _repeatAt)
            (_registered, _repeatAt) = ([], now + RegistrationInterval);
        else if (ReferenceEquals(_registeredFor, committed))
            return [];
        var running = StorageFences.Instances(committed, ActualState.Started, settings()).ToList();
        var due = running.FindAll(instance => !_registered.Contains(instance));
        (_registered, _registeredFor) = ([.. running], committed);
        return due;
    }

    /// <summary>The instances to fence now. None is returned again before <see cref="Finish"/>.</summary>
    public List<GuestInstance> DueFences(ClusterState committed, Observations seen)
    {
        var ordered = StorageFences.Instances(committed, ActualState.Fence, settings())
            .Where(instance => StorageFences.IsOrdered(committed, instance, settings())).ToList();
        _fenceAt = ordered.ToDictionary(
            instance => instance, instance => _fenceAt.GetValueOrDefault(instance, FirstAttempt(instance, seen)));
        var due = ordered.FindAll(instance => _fenceAt[instance] <= seen.Now);
        due.ForEach(instance => _fenceAt[instance] = TimeSpan.MaxValue);
        return due;
    }

    /// <summary>An attempt has ended. It is repeated unless its result is committed.</summary>
    public void Finish(GuestInstance instance, TimeSpan now) => _fenceAt[instance] = now + RetryInterval;

    // A proof is likely if a device can power the node off, or if the node still writes its storage heartbeat: it then
    // reads its denial there, and kills its guests itself.
    private TimeSpan FirstAttempt(GuestInstance instance, Observations seen)
    {
        var node = instance.Boot.Node;
        var expectsProof = settings().CanSwitch(node) || seen.LifeSigns.GetValueOrDefault(node).IsAlive;
        return expectsProof ? seen.Now + HeadStart : seen.Now;
    }
}
