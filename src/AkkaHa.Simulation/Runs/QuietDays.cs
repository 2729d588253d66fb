using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Node.Settings;
using AkkaHa.Simulation.Faults;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Runs;

/// <summary>
/// Draws a day on which nothing fails: random settings that a node accepts, clocks that differ, and one piece of
/// routine work after the other.
/// </summary>
internal sealed class QuietDays
{
    public const double ShareOfSeeds = 0.15;

    private const int Episodes = 4;

    // Guests are added and have started by then.
    private const double FirstEpisode = 45;

    private readonly Chance _chance;
    private readonly RunPlan _plan;
    private readonly List<Fault> _faults = [];
    private readonly List<OperatorStep> _steps = [];
    private double _now = FirstEpisode;

    private QuietDays(long seed)
    {
        _chance = new Chance(seed, "quiet day");
        var nodes = _chance.Of([3, 3, 5]);
        _plan = new RunPlan
        {
            Seed = seed,
            Nodes = nodes,
            Vms = _chance.Between(2, 6),
            SafetySeconds = 0,
            IsQuietDay = true,
            AwaitsNoProblems = true,
            HasStorage = true,
            HasWatchdogs = _chance.Is(0.5),
            SourcesEndEarly = _chance.Is(0.5),
            DriftPercent = _chance.Is(0.5) ? 1 : 0,
            ClockSkewSeconds = [.. Enumerable.Range(0, nodes).Select(_ => _chance.Of([0, 0, 1.5, -915, 3600]))],
        };
    }

    private ImmutableArray<string> Nodes => [.. Enumerable.Range(1, _plan.Nodes).Select(Swarm.Node)];

    public static RunPlan Draw(long seed)
    {
        var day = new QuietDays(seed);
        Action[] episodes =
        [
            day.Migration, day.Maintenance, day.Backup, day.Upgrade, day.WithdrawnStop, day.CancelledShutdown,
            day.NasReboot, day.Drill,
        ];
        foreach (var episode in episodes.OrderBy(_ => day._chance.NextBits()).Take(Episodes).ToList())
            episode();
        return day._plan with
        {
            Configuration = day.AcceptedSettings(),
            SafetySeconds = day._now,
            Faults = [.. day._faults],
            Operator = [.. day._steps],
        };
    }

    private void Migration() => Step("migrate", lasts: 10, AnyGuest(), _chance.Of(Nodes));

    private void Maintenance()
    {
        var node = _chance.Of(Nodes);
        Step("maintenance", lasts: _chance.Between(1, 15), to: node);
        Step("service", lasts: 15, to: node);
    }

    private void Backup() => Step(_chance.Of(["back-up", "snapshot"]), lasts: 40, AnyGuest());

    private void Upgrade()
    {
        foreach (var node in Nodes)
        {
            _faults.Add(new(FaultKind.DaemonRestart, _now, _chance.Between(1, 4), [node]));
            _now += 30;
        }
    }

    private void WithdrawnStop()
    {
        var guest = AnyGuest();
        MaybeIgnorePowerButton(seconds: 35);
        Step("stopped", lasts: 0.5 + (_chance.NextDouble() * 8), guest);
        Step("started", lasts: 35, guest);
    }

    private void CancelledShutdown()
    {
        MaybeIgnorePowerButton(seconds: 35);
        Step("shutdown", lasts: 0.5 + (_chance.NextDouble() * 8));
        Step("cancel-shutdown", lasts: 35);
    }

    // Clients retry at their own times, some only after the tolerance.
    private void NasReboot()
    {
        var outage = _chance.Between(12, 45);
        var delays = Nodes.Select(_ => _chance.Is(0.4) ? 0 : _chance.Between(1, 120)).ToList();
        _faults.AddRange(
            Nodes.Zip(delays, (node, delay) => new Fault(FaultKind.StorageHangs, _now, outage + delay, [node])));
        _now += outage + delays.Max() + 20;
    }

    private void Drill() => Step("drill", lasts: 40, _chance.Of(["crm", "migrate"]), "crm");

    private void MaybeIgnorePowerButton(double seconds)
    {
        if (_chance.Is(0.6))
            _faults.AddRange(Nodes.Select(node => new Fault(FaultKind.StopsHang, _now - 1, seconds, [node])));
    }

    private void Step(string verb, double lasts, string resource = "", string? to = null)
    {
        _steps.Add(new(Math.Round(_now, 3), _chance.Of(Nodes), verb, resource, to));
        _now = Math.Round(_now + lasts, 3);
    }

    private string AnyGuest() => $"{ResourceId.Vm(Run.FirstVm + _chance.Between(1, _plan.Vms))}";

    // The product's own reader decides what is accepted.
    private string AcceptedSettings()
    {
        while (true)
        {
            var settings = string.Join('\n', Choices.Where(_ => _chance.Is(0.5))
                .Select(choice => $"{choice.Key} = {_chance.Of(choice.Values)}").Prepend("timing.stop-timeout = 20s"));
            try
            {
                _ = new WorldConfiguration(new WorldSettings
                {
                    Seed = _plan.Seed,
                    Nodes = [.. Nodes.Select(node => new NodeName(node))],
                    NodeConfiguration = (_plan.HasWatchdogs ? "watchdog.device = simulated\n" : "") + settings,
                });
                return settings;
            }
            catch (SettingsException)
            {
                // Values that are valid alone may conflict.
            }
        }
    }

    private static (string Key, string[] Values)[] Choices =>
    [
        ("timing.heartbeat-interval", ["200ms", "1s", "3s"]),
        ("timing.acceptable-pause", ["1s", "8s", "40s"]),
        ("timing.stable-after", ["1s", "5s"]),
        ("timing.authority-ttl", ["500ms", "5s", "30s"]),
        ("timing.freeze-tolerance", ["500ms", "5s", "20s"]),
        ("timing.gossip-interval", ["100ms", "1s"]),
        ("timing.quorum-timeout", ["20s", "90s", "90s"]),
        ("lease.renew", ["500ms", "5s"]),
        ("lease.round-timeout", ["300ms", "3s"]),
        ("lease.node-ttl", ["15s", "60s"]),
        ("lease.on-quorum-loss", ["stop"]),
        ("storage-probe.interval", ["1s", "10s"]),
        ("storage-probe.fall", ["1", "3"]),
        ("storage-probe.fail-after", ["10s", "60s"]),
    ];
}
