using System.Globalization;
using Akka.Actor;
using Akka.Event;
using AkkaHa.Cluster.Events;
using AkkaHa.Core.Model;
using AkkaHa.Core.Node;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Host.Health;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Health;

/// <summary>
/// Runs one guest's health check periodically, and notifies its resource actor when the guest is ready or hung. The
/// results apply to one guest process.
/// </summary>
internal sealed class HealthActor : TimedActor
{
    private sealed record Due;

    private sealed record GuestListed(CheckOutcome Answer, RunningGuest? Guest);

    private readonly NodeName _self;
    private readonly IVmHost _host;
    private readonly IGuestChecker _checker;
    private readonly ResourceId _id;
    private readonly int _process;
    private readonly HealthCheck _check;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private GuestHealth _health;

    public HealthActor(
        NodeName self, IVmHost host, IGuestChecker checker, ResourceId id, int process, HealthCheck check)
    {
        (_self, _host, _checker, _id, _process, _check) = (self, host, checker, id, process, check);
        _health = new GuestHealth(Now);
        Receive<Due>(_ => Check());
        Receive<CheckOutcome>(OnChecked);
        Receive<GuestListed>(m => Take(_health.Failed(_check, m.Guest, Now), m.Answer));
    }

    protected override void PreStart() => Check();

    private void Check() => _checker.CheckAsync(_id, _check, Stopped).PipeTo(
        Self, Self, failure: cause => new CheckOutcome(CheckVerdict.Impossible, cause.Message));

    private void OnChecked(CheckOutcome answer)
    {
        if (answer.Verdict != CheckVerdict.Failed || !_health.AsksHypervisor(_check, Now))
        {
            OnAnswer(answer);
            return;
        }

        _host.ListAsync(Stopped).PipeTo(
            Self,
            Self,
            guests => new GuestListed(answer, guests.FirstOrDefault(guest => guest.Id == _id)),
            _ => new GuestListed(answer, null));
    }

    private void OnAnswer(CheckOutcome answer) => Take(
        answer.Verdict is CheckVerdict.Postponed or CheckVerdict.Impossible
            ? _health.Skipped(isTransient: answer.Verdict == CheckVerdict.Postponed)
            : _health.After(_check, answer.Verdict == CheckVerdict.Passed, Now),
        answer);

    private void Take((GuestHealth Next, HealthStep? Step) judged, CheckOutcome answer)
    {
        Timers.StartSingleTimer("due", new Due(), _check.Interval);
        (_health, var step) = judged;
        switch (step)
        {
            case HealthStep.Ready:
                Record(EventKinds.GuestHealthy, $"{_id} on {_self} passes its health check ({answer.Detail})");
                Context.Parent.Tell(new GuestReady(_process));
                break;
            case HealthStep.Recovered:
                Record(EventKinds.GuestHealthy, $"{_id} on {_self} passes its health check again ({answer.Detail})");
                break;
            case HealthStep.Failing:
                Record(EventKinds.GuestUnhealthy, $"{_id} on {_self} fails its health check: {answer.Detail}");
                break;
            case HealthStep.Reset:
                Record(
                    EventKinds.GuestReset,
                    string.Create(
                        CultureInfo.InvariantCulture,
                        $"{_id} on {_self} is hung and is being reset ({_health.Resets.Count} of {_check.Resets} "
                        + $"within {_check.Window.TotalMinutes:0.#} min): {answer.Detail}"));
                Context.Parent.Tell(new GuestHangs(_process, GivesUp: false, answer.Detail));
                break;
            case HealthStep.GiveUp:
                Record(
                    EventKinds.GuestHung,
                    string.Create(
                        CultureInfo.InvariantCulture,
                        $"{_id} on {_self} is still hung after {_health.Resets.Count} resets and is marked as "
                        + $"failed there: {answer.Detail}"));
                Context.Parent.Tell(new GuestHangs(_process, GivesUp: true, answer.Detail));
                break;
            case HealthStep.Postponed:
                _log.Warning(
                    "{0}: the health of {1} cannot be checked now: {2}",
                    _self, _id, answer.Verdict == CheckVerdict.Failed ? "it is paused" : answer.Detail);
                break;
            case HealthStep.Unchecked:
                Record(
                    EventKinds.GuestUnchecked,
                    $"the health of {_id} on {_self} cannot be checked ({_check.Describe()}): {answer.Detail}");
                Context.Parent.Tell(new GuestReady(_process));
                break;
            case null or HealthStep.Well or HealthStep.Booting or HealthStep.StillFailing:
                break;
            default:
                throw new InvariantViolation($"the health actor does not know the step {step}");
        }
    }

    private void Record(string kind, string text) =>
        Context.Local(ActorNames.Events).Tell(new RecordEvent(kind, _id.ToString(), text));
}
