using System.Text.Json.Serialization;

namespace AkkaHa.Client;

/// <summary>A drill report. Clusters, labs and simulations use the same format.</summary>
public sealed record DrillReport
{
    /// <summary>The log entry that started the drill; null if it is not in a cluster's log.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Id { get; set; }

    /// <summary>The kind of drill, such as power-off, crm, maintenance or migrate.</summary>
    public required string Drill { get; set; }

    /// <summary>The target node.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Node { get; set; }

    /// <summary>The start time.</summary>
    public required DateTimeOffset Date { get; set; }

    /// <summary>The exact action taken.</summary>
    public required string Method { get; set; }

    /// <summary>The expected response of the cluster.</summary>
    public required string Expected { get; set; }

    /// <summary>PASS or FAIL; OPEN while the drill is running.</summary>
    public required string Result { get; set; }

    /// <summary>
    /// The time from the fault to full recovery; null if no outage was expected or recovery was not reached.
    /// </summary>
    public double? FailoverSeconds { get; set; }

    /// <summary>The cluster's record of the node's failure; null if there was none, or it is no longer kept.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Outage? Outage { get; set; }

    /// <summary>The recovery time objective; null if not set.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? RtoSeconds { get; set; }

    /// <summary>How many times a canary detected another writer on its disk; null without a canary.</summary>
    public long? Conflicts { get; set; }

    /// <summary>The hypervisor that ran the guests.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Hypervisor { get; set; }

    /// <summary>The fence device that switched the power.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? FenceDevice { get; set; }

    /// <summary>Who ran the drill.</summary>
    public required string Tester { get; set; }

    /// <summary>What happened, oldest first.</summary>
    public required IReadOnlyList<DrillMoment> Timeline { get; set; }

    /// <summary>The outcome for each affected guest.</summary>
    public required IReadOnlyList<DrillVm> Vms { get; set; }

    /// <summary>What went wrong; empty on PASS.</summary>
    public required IReadOnlyList<string> Issues { get; set; }

    /// <summary>The previous drill of the same kind; null if there is none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DrillBefore? Before { get; set; }
}

/// <summary>An entry in a drill's timeline.</summary>
/// <param name="At">Seconds since the fault.</param>
/// <param name="Event">The kind of event.</param>
/// <param name="Subject">The node or resource it is about.</param>
/// <param name="Text">A description of the event.</param>
public sealed record DrillMoment(double At, string Event, string Subject, string Text);

/// <summary>The outcome for a guest affected by a drill.</summary>
/// <param name="Id">The guest.</param>
/// <param name="From">Its original node.</param>
/// <param name="To">Its current node; null if it is not running.</param>
/// <param name="RecoverySeconds">The time from the fault until it ran again; null if it is not running.</param>
public sealed record DrillVm(string Id, string From, string? To, double? RecoverySeconds);

/// <summary>An earlier drill, to compare with.</summary>
/// <param name="Id">The log entry that started the drill.</param>
/// <param name="Date">The start time.</param>
/// <param name="Result">PASS or FAIL.</param>
/// <param name="FailoverSeconds">The time from the fault to full recovery.</param>
public sealed record DrillBefore(long Id, DateTimeOffset Date, string Result, double? FailoverSeconds);

/// <summary>A request to run a drill on this cluster.</summary>
public sealed record NewDrill
{
    /// <summary>The fault to inject.</summary>
    public required DrillKind Kind { get; set; }

    /// <summary>The target node.</summary>
    public required string Node { get; set; }

    /// <summary>The recovery time objective.</summary>
    public double RtoSeconds { get; set; } = 60;

    /// <summary>
    /// Whether the drill affects all guests on the node. Otherwise all but the canaries are moved away first.
    /// </summary>
    public bool AllGuests { get; set; }

    /// <summary>Whether to restart guests that the drill moves, and that cannot migrate live.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool AllowDowntime { get; set; }

    /// <summary>Whether to start even if the cluster cannot tolerate losing the node.</summary>
    public bool Force { get; set; }
}

/// <summary>A request to stop the running drill.</summary>
/// <param name="Why">The reason, recorded in the report.</param>
public sealed record DrillStop(string Why);

/// <summary>The schedule of a recurring drill.</summary>
public sealed record DrillTimes
{
    /// <summary>Minute, hour, day, month and day of the week in UTC: <c>0 3 1 * *</c>.</summary>
    public required string Cron { get; set; }

    /// <summary>How long the drill waits for a healthy cluster before it is skipped.</summary>
    public double WindowSeconds { get; set; } = 7200;

    /// <summary>The recovery time objective.</summary>
    public double RtoSeconds { get; set; } = 60;

    /// <summary>
    /// Whether the drill affects all guests on the node. Otherwise all but the canaries are moved away first.
    /// </summary>
    public bool AllGuests { get; set; }

    /// <summary>Whether to restart guests that the drill moves, and that cannot migrate live.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool AllowDowntime { get; set; }
}

/// <summary>A recurring drill.</summary>
/// <param name="Kind">The fault to inject.</param>
/// <param name="Node">The target node.</param>
/// <param name="Times">The schedule and options.</param>
/// <param name="Next">When it is due next; null for never.</param>
/// <param name="Skipped">Why the last run was skipped; null if it ran or none was due.</param>
public sealed record ScheduledDrill(DrillKind Kind, string Node, DrillTimes Times, DateTimeOffset? Next, string? Skipped);
