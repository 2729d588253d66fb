using AkkaHa.Simulation.Faults;

namespace AkkaHa.Simulation.Runs;

/// <summary>
/// Draws a site at which no operator acts. Its hosts hang, reset and fail starts, and their guests fit on the survivors
/// only by the memory that they really use. At the end, one host may die for good.
/// </summary>
internal static class UnattendedDays
{
    public const double ShareOfSeeds = 0.15;

    private const int VmsPerHost = 4;
    private const double FirstFault = 45;
    private const double Forever = 100_000;

    // A host that was fenced for the third time is powered on and back by then.
    private const double TimeToReturn = 150;

    public static RunPlan Draw(long seed)
    {
        var chance = new Chance(seed, "unattended");
        var hosts = chance.Of([2, 3]);
        string AnyHost() => Swarm.Node(chance.Between(1, hosts));
        var (faults, now, flapper) = (new List<Fault>(), FirstFault, AnyHost());
        for (var left = chance.Between(1, 3); left > 0; left--)
        {
            var host = chance.Is(0.6) ? flapper : AnyHost();
            var lasts = Math.Round(10 + (50 * chance.NextDouble()), 3);
            var kind = chance.Of([FaultKind.HostPause, FaultKind.HostPause, FaultKind.Reset, FaultKind.StartsFail]);
            if (kind == FaultKind.StartsFail)
            {
                faults.AddRange(Enumerable.Range(1, hosts).Select(n => new Fault(kind, now, lasts, [Swarm.Node(n)])));
                faults.Add(new(FaultKind.GuestCrash, now + 1, 0, [host]));
            }
            else
            {
                faults.Add(new(kind, now, kind == FaultKind.Reset ? 0 : 45, [host]));
            }

            now += lasts + (kind == FaultKind.HostPause ? 60 : 15);
        }

        if (chance.Is(0.6))
            faults.Add(new(FaultKind.PowerCut, now += TimeToReturn, Forever, [AnyHost()]));
        return new RunPlan
        {
            Seed = seed,
            Nodes = hosts,
            HasArbiter = hosts == 2,
            Vms = hosts * chance.Between(2, VmsPerHost - 1),
            VmsPerMachine = VmsPerHost,
            SafetySeconds = now + 5,
            IsUnattended = true,
            HasBmcs = true,
            HasWatchdogs = chance.Is(0.3),
            HasStorage = chance.Is(0.5),
            HasManualTools = false,
            ChecksStandbys = true,
            Configuration = $"{RunPlan.DefaultTolerance}, flap-limit = 2",
            Faults = [.. faults],
        };
    }
}
