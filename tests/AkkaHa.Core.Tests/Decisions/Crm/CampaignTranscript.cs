using System.Collections.Immutable;
using System.Globalization;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.Tests.Log;

namespace AkkaHa.Core.Tests.Decisions.Crm;

/// <summary>
/// Runs the commands of one <see cref="TranscriptFile"/>: the CRM on pve1, and the replicas of the voters pve1, pve2 and pve3. README.md beside the files lists the commands.
/// </summary>
public sealed class CampaignTranscript
{
    private static readonly TimeSpan _tick = TimeSpan.FromMilliseconds(500);

    private readonly List<string> _lines = [];
    private readonly HashSet<NodeName> _hanging = [];
    private readonly LogWorld _world = new(LogSettings.Default, "pve1", "pve2", "pve3");
    private readonly CampaignSettings _settings;
    private ImmutableSortedSet<NodeName> _heard;
    private Campaigns _campaigns;
    private bool _hadAuthority;

    public CampaignTranscript()
    {
        foreach (var node in _world.Nodes.Values)
            _world.StartReplica(node);
        _heard = [.. _world.Nodes.Keys];
        _settings = new CampaignSettings(new NodeName("pve1"), _heard, AuthorityTtl: TimeSpan.FromSeconds(2), ResignAfter: TimeSpan.FromSeconds(20));
        _campaigns = new Campaigns(_settings, _world.Now);
    }

    private LogNode Host => _world["pve1"];

    /// <summary>Runs one command and returns what the CRM did.</summary>
    public IEnumerable<string> Run(string[] words)
    {
        _lines.Clear();
        var nodes = words[1..].Select(word => new NodeName(word));
        switch (words[0])
        {
            case "hear":
                _heard = [.. nodes];
                break;
            case "hang":
                _hanging.UnionWith(nodes);
                break;
            case "answer":
                _hanging.ExceptWith(nodes);
                break;
            case "rival":
                _world.Campaign(_world[words[1]], new Epoch(long.Parse(words[2], CultureInfo.InvariantCulture), new NodeName(words[1]), 1), _settings.Voters);
                Deliver();
                break;
            case "pass":
                for (var end = _world.Now + TimeSpan.FromSeconds(int.Parse(words[1], CultureInfo.InvariantCulture)); _world.Now < end; _world.Now += _tick)
                    Tick();
                break;
            default:
                throw new FormatException($"'{words[0]}' is no command of a transcript.");
        }

        return [.. _lines];
    }

    private void Tick()
    {
        Do(_campaigns.Tick(Host.Leader, _heard, _world.Now));
        if (Host.Leader is not null)
            _world.Input(Host, Core.Log.Tick.Instance);
        Deliver();
    }

    private void Do((Campaigns Next, ImmutableList<CampaignStep> Steps) turn)
    {
        _campaigns = turn.Next;
        foreach (var step in turn.Steps)
        {
            switch (step)
            {
                case CampaignStep.AskReplica when !_hanging.Contains(Host.Name):
                    var replica = Host.Replica!;
                    Do(_campaigns.ReplicaReplied(replica.Configuration, replica.PromisedEpoch, isUnderWay: Host.Leader is not null, _heard, _world.Now));
                    break;
                case CampaignStep.Begin begin:
                    Line($"campaigns for epoch {begin.Number}");
                    _world.Campaign(Host, new Epoch(begin.Number, Host.Name, 1), _settings.Voters);
                    break;
                case CampaignStep.Resign resign:
                    Line($"leaves the cluster: {resign.Why}");
                    break;
            }
        }
    }

    private void Deliver()
    {
        while (true)
        {
            foreach (var node in _world.Nodes.Values)
                _world.Sync(node);
            if (_world.Wire.Count == 0)
                break;
            var envelope = _world.Wire[0];
            _world.Wire.RemoveAt(0);
            if (envelope.Request is null || !_hanging.Contains(envelope.To))
                _world.Deliver(envelope);
        }

        if (Host.Leader?.Deposed is { } reason)
        {
            Line($"leads no more: {reason.Describe()}");
            _campaigns = _campaigns.Deposed(reason, _world.Now);
            Host.Leader = null;
        }

        var hasAuthority = _campaigns.HasAuthority(Host.Leader, _world.Now);
        if (hasAuthority != _hadAuthority)
            Line(hasAuthority ? "has authority" : $"has no authority: {_campaigns.WaitsFor(Host.Leader, _world.Now)}");
        _hadAuthority = hasAuthority;
    }

    private void Line(string text) => _lines.Add(FormattableString.Invariant($"{_world.Now.TotalSeconds:0.0} s: {text}"));
}
