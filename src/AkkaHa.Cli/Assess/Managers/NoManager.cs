using AkkaHa.Cli.Assess.Hosts;
using AkkaHa.Core.Model.Protection;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Cli.Assess.Managers;

/// <summary>libvirt hosts on which a person restarts the guests.</summary>
internal sealed class NoManager : IPresentManager
{
    public string Kind => "none";

    public string Title => "libvirt without an HA manager";

    public async Task<Dictionary<string, string>?> ReadAsync(IToolRunner tools) =>
        new() { ["akkaha"] = await HostCommand.UnitStateAsync(tools, "akkaha").ConfigureAwait(false) };

    public IEnumerable<Member> Members(HostSurvey host) => [];

    public IManagerRules RulesFor(AssessedCluster cluster) =>
        cluster.With(Kind).Any(host => host.Survey.Texts.GetValueOrDefault("akkaha") == HostCommand.Active)
            ? throw Assessment.ManagedAlready()
            : new Rules(cluster);

    private sealed class Rules(AssessedCluster cluster) : IManagerRules
    {
        private const string ByHand =
            "No manager restarts it. Keep a copy of its XML (virsh dumpxml), and run 'virsh create' on the other host "
            + "once its own is surely off";

        public IEnumerable<Remark> Remarks => [];

        public bool HasArbiter => false;

        public string WayIn => "akkaha setup";

        // A person would choose as well as the daemon does.
        public IEnumerable<Outcome> If(Failure failure)
        {
            foreach (var verdict in failure.VerdictsIn(failure.State))
            {
                var guest = failure.Guests.Find(each => each.Id == verdict.Id)!;
                var hosts = cluster.Hosts.Select(host => host.Name).Except(failure.Hosts)
                    .OrderByDescending(host => host == verdict.Placed)
                    .Select(host => (Name: host, Hindrance: failure.Against(guest, host))).ToList();
                if (hosts.FindIndex(host => host.Hindrance is null) is >= 0 and var best)
                {
                    failure.Place(guest, hosts[best].Name);
                    yield return Outcome.Down(guest, Outcome.NotManaged, ByHand) with { Target = hosts[best].Name };
                }
                else
                {
                    yield return hosts.Count == 0
                        ? Outcome.Down(guest, Reasons.NoStandby, "No host is left. Name all: akkaha assess HOST...")
                        : new(guest) { Objection = Hindrance.OfAll(hosts.ConvertAll(host => host.Hindrance!)) };
                }
            }
        }
    }
}
