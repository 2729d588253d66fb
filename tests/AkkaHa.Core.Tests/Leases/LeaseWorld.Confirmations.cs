using AkkaHa.Core.Leases;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Tests.Leases;

/// <summary>
/// Operators who confirm every denied boot as off. A confirmation is accepted only once all leases of that boot have
/// expired.
/// </summary>
internal sealed partial class LeaseWorld
{
    private readonly Dictionary<BoundQuestion, Confirmation> _words = [];
    private readonly Dictionary<Boot, long> _believed = [];

    /// <summary>The number of accepted confirmations.</summary>
    public int Believed { get; private set; }

    private void SayItIsOff(BoundProof bound) =>
        _words.TryAdd(bound.Question, new Confirmation(bound.Case, "an operator", bound.Configuration, bound.Epoch));

    private void HearOfWord(VoterNode voter, BoundAnswer answer)
    {
        if (voter.Leader is not { Phase: LeaderPhase.Leading } leader || leader.Epoch != answer.Question.Epoch
            || !_words.TryGetValue(answer.Question, out var word) || word.IsAccepted)
            return;
        _words[answer.Question] = word = word.WithAnswer(answer);
        var boot = answer.Question.Boot;
        if (!word.IsAccepted || _hosts.FirstOrDefault(h => h.Boot == boot) is not { } host)
            return;
        Believed++;
        _believed[boot] = answer.Question.DenialIndex;
        if (host.Clock.Real(host.Until) > _now)
            Violated($"an operator is believed that {boot} is off while it holds a lease");
    }

    private void CheckWord(Host host)
    {
        if (_believed.TryGetValue(host.Boot, out var denial) && _newestAdmission.GetValueOrDefault(host.Boot, -1) < denial && host.Clock.Real(host.Until) > _now)
            Violated($"{host.Boot} gets a lease after an operator was believed that it is off");
    }
}
