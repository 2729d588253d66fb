namespace AkkaHa.Client;

/// <summary>A request for rolling maintenance. It needs a command, a reboot, or both.</summary>
public sealed record NewRollingMaintenance
{
    /// <summary>The nodes in order; empty for all hosts that are not in maintenance.</summary>
    public IReadOnlyList<string> Nodes { get; set; } = [];

    /// <summary>A name in <c>akkaha.maintenance.commands</c>.</summary>
    public string? Command { get; set; }

    /// <summary>Whether each node is rebooted.</summary>
    public bool Reboot { get; set; }

    /// <summary>Whether guests may be relocated, and unmanaged ones may go down with their host.</summary>
    public bool AllowDowntime { get; set; }

    /// <summary>The limit for each step; one hour by default.</summary>
    public double? TimeoutSeconds { get; set; }
}

/// <summary>The current or last rolling maintenance.</summary>
/// <param name="State"><c>none</c>, <c>running</c>, <c>finished</c> or <c>stopped</c>.</param>
/// <param name="StartedAt">When it started.</param>
/// <param name="Nodes">Its nodes in order.</param>
/// <param name="Detail">What it waits for, or why it stopped.</param>
public sealed record RollingMaintenance(
    string State, DateTimeOffset? StartedAt, IReadOnlyList<RollingNode> Nodes, string Detail);

/// <summary>A node's progress in rolling maintenance.</summary>
/// <param name="Name">The node.</param>
/// <param name="Step">Pending, checking, draining, executing, rebooting, verifying, returning or done.</param>
public sealed record RollingNode(string Name, string Step);
