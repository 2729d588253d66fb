using AkkaHa.Cli.Assess.Output;

namespace AkkaHa.Cli.Commands.Proxmox;

/// <summary>Finds the guests that Proxmox's HA would recover from their host's failure, and AkkaHa would not.</summary>
internal static class SwitchLosses
{
    /// <summary>One line for each cause.</summary>
    /// <param name="report">The assessment, which assumes that AkkaHa can fence every host.</param>
    /// <param name="unfenced">The hosts that it could not fence, each with the reason.</param>
    public static List<string> Of(Report report, IReadOnlyDictionary<string, string> unfenced)
    {
        var unread =
            from failure in report.Failures
            where !failure.IsKnown
            select $"the guests on {string.Join(", ", failure.Fails)} could not be compared. See: akkaha assess";
        var lost =
            from guest in report.Failures.SelectMany(failure => failure.Guests)
            where guest.Target is not null
            let cause = unfenced.TryGetValue(guest.Host, out var why)
                ? $"AkkaHa cannot use the watchdog of {guest.Host}: {why}. Give that node a BMC"
                : guest.ProblemWithAkkaHa
            where cause is not null
            group guest.Name by (guest.Host, Cause: cause) into same
            select $"{string.Join(", ", same)} would stay down if {same.Key.Host} failed: {same.Key.Cause}";
        return [.. unread, .. lost];
    }
}
