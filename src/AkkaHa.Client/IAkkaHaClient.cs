namespace AkkaHa.Client;

/// <summary>
/// Queries and commands for a cluster. <see cref="AkkaHaClient"/> sends them over HTTP; a host that embeds a node gets
/// an in-process implementation from its services.
/// </summary>
/// <remarks>
/// A command returns once it is committed. Refusals and timeouts throw <see cref="AkkaHaException"/>. Cancellation
/// ends the wait, not the command.
/// </remarks>
public interface IAkkaHaClient
{
    /// <summary>The cluster's status. Without quorum it is the last known one, marked as stale.</summary>
    Task<ClusterStatus> GetStatusAsync(CancellationToken stop = default);

    /// <summary>The voters and their replicas of the state log.</summary>
    Task<QuorumStatus> GetQuorumAsync(CancellationToken stop = default);

    /// <summary>The status of each storage on each node.</summary>
    Task<StorageReport> GetStoragesAsync(CancellationToken stop = default);

    /// <summary>The definition and status of a resource.</summary>
    Task<Resource> GetResourceAsync(string id, CancellationToken stop = default);

    /// <summary>The unmanaged guests on the nodes. Add one with <see cref="NewResource.TakeOver"/>.</summary>
    Task<IReadOnlyList<FoundGuest>> GetFoundAsync(CancellationToken stop = default);

    /// <summary>The same, with whether each runs.</summary>
    Task<IReadOnlyList<UnmanagedGuest>> GetUnmanagedAsync(CancellationToken stop = default);

    /// <summary>Makes a guest highly available.</summary>
    Task<Committed> AddResourceAsync(NewResource resource, CancellationToken stop = default);

    /// <summary>Replaces a guest's definition, unless it has changed since it was read with that digest.</summary>
    Task<Committed> ChangeResourceAsync(string id, Guest guest, long digest, CancellationToken stop = default);

    /// <summary>Stops managing a resource without stopping it. Purging also removes references to it.</summary>
    Task<Committed> RemoveResourceAsync(string id, bool purge = false, CancellationToken stop = default);

    /// <summary>Starts, stops or ignores a resource.</summary>
    Task<Committed> SetStateAsync(string id, StateChange change, CancellationToken stop = default);

    /// <summary>Live-migrates a guest to another node.</summary>
    Task<Committed> MigrateAsync(string id, Move move, CancellationToken stop = default);

    /// <summary>Stops a resource and starts it on another node.</summary>
    Task<Committed> RelocateAsync(string id, Move move, CancellationToken stop = default);

    /// <summary>Shuts a running guest down, and starts it again on the same node if that can run it.</summary>
    Task<Committed> RestartAsync(string id, CancellationToken stop = default) => throw new NotSupportedException();

    /// <summary>Clears the error state of a resource.</summary>
    Task<Committed> ClearAsync(string id, CancellationToken stop = default);

    /// <summary>Why a resource runs where it does, or nowhere.</summary>
    Task<Explanation> ExplainAsync(string id, CancellationToken stop = default);

    /// <summary>What would move where if these nodes failed now.</summary>
    Task<Plan> PlanAsync(IEnumerable<string> fail, CancellationToken stop = default);

    /// <summary>The node groups, by name.</summary>
    Task<IReadOnlyDictionary<string, Group>> GetGroupsAsync(CancellationToken stop = default);

    /// <summary>Creates or replaces a group. One with no online node needs <paramref name="allowOffline"/>.</summary>
    Task<Committed> PutGroupAsync(
        string name, Group group, bool allowOffline = false, CancellationToken stop = default);

    /// <summary>Removes a group that no resource uses.</summary>
    Task<Committed> RemoveGroupAsync(string name, CancellationToken stop = default);

    /// <summary>The affinity rules, by name.</summary>
    Task<IReadOnlyDictionary<string, Affinity>> GetAffinityAsync(CancellationToken stop = default);

    /// <summary>Creates an affinity rule.</summary>
    Task<Committed> PutAffinityAsync(string name, Affinity rule, CancellationToken stop = default);

    /// <summary>Removes an affinity rule.</summary>
    Task<Committed> RemoveAffinityAsync(string name, CancellationToken stop = default);

    /// <summary>Takes a node into maintenance, or out of it. It is refused if a guest would be restarted.</summary>
    Task<Committed> SetMaintenanceAsync(string node, bool enabled, CancellationToken stop = default);

    /// <summary>Takes a node into maintenance, or out of it, and can allow downtime.</summary>
    Task<Committed> PutMaintenanceAsync(string node, Maintenance maintenance, CancellationToken stop = default);

    /// <summary>The progress of the current or last rolling maintenance.</summary>
    Task<RollingMaintenance> GetRollingAsync(CancellationToken stop = default);

    /// <summary>Starts rolling maintenance.</summary>
    Task<Committed> StartRollingAsync(NewRollingMaintenance request, CancellationToken stop = default);

    /// <summary>Stops rolling maintenance. The current node stays in maintenance.</summary>
    Task<Committed> StopRollingAsync(CancellationToken stop = default);

    /// <summary>The nodes' CPU and memory use, and the running migrations.</summary>
    Task<ClusterActivity> GetActivityAsync(CancellationToken stop = default);

    /// <summary>Where each running guest would fail over to, or why it cannot.</summary>
    Task<IReadOnlyList<GuestProtection>> GetProtectionAsync(CancellationToken stop = default);

    /// <summary>The cluster's problems, including muted ones.</summary>
    Task<IReadOnlyList<ClusterProblem>> GetProblemsAsync(CancellationToken stop = default);

    /// <summary>Mutes a problem, or ends its mute.</summary>
    Task<Committed> MuteProblemAsync(ProblemMute mute, CancellationToken stop = default);

    /// <summary>The checklists of 'akkaha doctor' for the node that answers.</summary>
    Task<IReadOnlyList<ChecklistItem>> GetChecklistAsync(CancellationToken stop = default);

    /// <summary>The migrations that would even out the load, or the running plan.</summary>
    Task<RebalancePlan> PlanRebalanceAsync(CancellationToken stop = default);

    /// <summary>Plans a rebalance and starts it. Returns the plan at once.</summary>
    Task<RebalancePlan> RebalanceAsync(CancellationToken stop = default);

    /// <summary>Arms or disarms the cluster.</summary>
    Task<Committed> SetArmedAsync(Arming arming, CancellationToken stop = default);

    /// <summary>Reads the power state of nodes through their fence devices, without switching anything.</summary>
    Task<FenceTest> TestFencingAsync(FenceTestOrder order, CancellationToken stop = default);

    /// <summary>The drill reports, newest first.</summary>
    Task<IReadOnlyList<DrillReport>> GetDrillsAsync(CancellationToken stop = default);

    /// <summary>Starts a drill. The returned index is the id of its report.</summary>
    Task<Committed> BeginDrillAsync(NewDrill drill, CancellationToken stop = default);

    /// <summary>Stops the running drill and reverts its fault.</summary>
    Task<Committed> StopDrillAsync(string why, CancellationToken stop = default);

    /// <summary>The scheduled drills.</summary>
    Task<IReadOnlyList<ScheduledDrill>> GetDrillSchedulesAsync(CancellationToken stop = default);

    /// <summary>The current outages and the latest past ones, newest first. It needs no quorum.</summary>
    Task<IReadOnlyList<Outage>> GetOutagesAsync(CancellationToken stop = default);

    /// <summary>The newest events of all nodes, oldest first, optionally about one node or resource.</summary>
    Task<IReadOnlyList<Event>> GetHistoryAsync(string? subject = null, CancellationToken stop = default);

    /// <summary>The events of all nodes from a point in time on, oldest first; at most the newest 10,000.</summary>
    Task<IReadOnlyList<Event>> GetHistoryFromAsync(DateTimeOffset from, CancellationToken stop = default);

    /// <summary>This node's events, oldest first: the newest ones, or those after a sequence number.</summary>
    Task<IReadOnlyList<Event>> GetEventsAsync(long? since = null, CancellationToken stop = default);

    /// <summary>Follows this node's events from now on, or after a sequence number.</summary>
    IAsyncEnumerable<Event> FollowEventsAsync(long? since = null, CancellationToken stop = default);

    /// <summary>The progress of the cluster shutdown, if there is one.</summary>
    Task<ClusterShutdown> GetShutdownAsync(CancellationToken stop = default);

    /// <summary>The timetable that a cluster shutdown would have. Changes nothing.</summary>
    Task<ClusterShutdown> PlanShutdownAsync(NewClusterShutdown request, CancellationToken stop = default);

    /// <summary>Stops all guests in reverse order, and optionally the hosts.</summary>
    Task<Committed> BeginShutdownAsync(NewClusterShutdown request, CancellationToken stop = default);

    /// <summary>Cancels the cluster shutdown. The guests start again.</summary>
    Task<Committed> CancelShutdownAsync(CancellationToken stop = default);

    /// <summary>The cluster's options, and the guests that automatic protection has not added.</summary>
    Task<ClusterAutomation> GetOptionsAsync(CancellationToken stop = default);

    /// <summary>Turns admission control or automatic protection on or off.</summary>
    Task<Committed> SetOptionsAsync(AutomationChange change, CancellationToken stop = default);

    /// <summary>Changes a guest's definition, even if admission control would refuse it.</summary>
    Task<Committed> ForceResourceChangeAsync(string id, Guest guest, long digest, CancellationToken stop = default);

    /// <summary>Starts a rehearsal. The index is its report's id; <see cref="StopDrillAsync"/> ends it.</summary>
    Task<Committed> BeginRehearsalAsync(NewRehearsal request, CancellationToken stop = default);

    /// <summary>The stored reports of rehearsals, newest first.</summary>
    Task<IReadOnlyList<RehearsalReport>> GetRehearsalsAsync(CancellationToken stop = default);

    /// <summary>Each guest's predicted recovery time.</summary>
    Task<IReadOnlyList<GuestRehearsal>> GetRecoveryTimesAsync(CancellationToken stop = default);

    /// <summary>The API tokens, without their secrets.</summary>
    Task<IReadOnlyList<TokenInfo>> GetTokensAsync(CancellationToken stop = default);

    /// <summary>Creates an API token. Only this result has its secret.</summary>
    Task<CreatedToken> CreateTokenAsync(NewToken token, CancellationToken stop = default);

    /// <summary>Revokes an API token on all nodes.</summary>
    Task<Committed> RevokeTokenAsync(string name, CancellationToken stop = default);

    /// <summary>The certificates of the nodes, and the revocations.</summary>
    Task<CertificateList> GetCertificatesAsync(CancellationToken stop = default);

    /// <summary>Revokes a certificate on all nodes.</summary>
    Task<Committed> RevokeCertificateAsync(NewRevocation revocation, CancellationToken stop = default);
}
