using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Drivers.Libvirt;

/// <summary>Why a domain is shut off. libvirt forgets that when it restarts.</summary>
internal enum ShutOffReason { Unknown, Saved, Other }

/// <summary>Parses the output of <c>virsh domstats --state</c>.</summary>
internal static class DomainStates
{
    private const string Domain = "Domain: '";
    private const string State = "state.state=";
    private const string ShutOff = State + "5";
    private const string Reason = "state.reason=";

    /// <summary>
    /// The states by domain name. Each domain has a line with its name, then <c>state.state</c> (a virDomainState) and
    /// <c>state.reason</c>. Nothing more can be queried while a migration has paused a domain: libvirt blocks other
    /// jobs.
    /// </summary>
    public static Dictionary<string, RunState> Of(string output) => Read(output, skipsInactive: false);

    /// <summary>The state of the one domain in the output; null if there is none.</summary>
    public static RunState? OfOne(string output) => Of(output).Values.ToList() is [var state] ? state : null;

    /// <summary>The states without the domains that are shut off.</summary>
    public static Dictionary<string, RunState> OfActive(string output) => Read(output, skipsInactive: true);

    /// <summary>The name of the one domain in the output, and why it is shut off; null if it is not.</summary>
    public static (string Name, ShutOffReason Reason)? OfShutOff(string output) =>
        output.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            is [var domain, ShutOff, var reason]
            ? (NameIn(domain), reason switch
            {
                Reason + "0" => ShutOffReason.Unknown,
                Reason + "5" => ShutOffReason.Saved,
                _ => ShutOffReason.Other,
            })
            : null;

    private static Dictionary<string, RunState> Read(string output, bool skipsInactive)
    {
        var states = new Dictionary<string, RunState>(StringComparer.Ordinal);
        var name = "";
        foreach (var line in output.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        {
            if (line.StartsWith(Domain, StringComparison.Ordinal))
                name = NameIn(line);
            else if (line == ShutOff && skipsInactive)
                continue;
            else if (line.StartsWith(State, StringComparison.Ordinal))
                states[name] = line[State.Length..] switch
                {
                    "1" or "2" => RunState.Running,
                    "3" or "7" => RunState.Paused,
                    "4" or "5" or "6" => RunState.Stopped,
                    _ => RunState.Unknown,
                };
            else if (IsMigratingOrStarting(line) && states.GetValueOrDefault(name) == RunState.Paused)
                states[name] = RunState.Incoming;
        }

        return states;
    }

    // The name may itself end in a quote.
    private static string NameIn(string line) => line[Domain.Length..^1];

    // Paused for a migration, starting up, or the source of a running or failed post-copy migration.
    private static bool IsMigratingOrStarting(string line) =>
        line is Reason + "2" or Reason + "11" or Reason + "12" or Reason + "13";
}
