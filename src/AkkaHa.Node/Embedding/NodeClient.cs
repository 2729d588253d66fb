using System.Collections.Immutable;
using System.Net;
using AkkaHa.Client;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Credentials;
using AkkaHa.Core.State.Drills;
using AkkaHa.Core.State.Maintenance;
using AkkaHa.Core.State.Resources;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Node.Answers;
using AkkaHa.Protocol.Operator;
using AkkaHa.Protocol.Wire;

namespace AkkaHa.Node.Embedding;

/// <summary>Translates client calls into actor messages, for the embedding program and the HTTP API alike.</summary>
internal sealed class NodeClient(NodeRequests node, TimeProvider time) : IAkkaHaClient
{
    public Task<Client.ClusterStatus> GetStatusAsync(CancellationToken stop) =>
        node.AskAsync(() => StatusRequest.Instance, StatusAnswers.Of, stop);

    public Task<Client.QuorumStatus> GetQuorumAsync(CancellationToken stop) =>
        node.AskAsync(() => QuorumRequest.Instance, StatusAnswers.Of, stop);

    public Task<StorageReport> GetStoragesAsync(CancellationToken stop) =>
        node.AskAsync(() => StorageStatusRequest.Instance, StatusAnswers.Of, stop);

    public async Task<Resource> GetResourceAsync(string id, CancellationToken stop) =>
        GuestAnswers.ToApi(await FindAsync(id, stop).ConfigureAwait(false));

    public Task<IReadOnlyList<Client.FoundGuest>> GetFoundAsync(CancellationToken stop) =>
        node.AskAsync<FoundGuestsReport, IReadOnlyList<Client.FoundGuest>>(
            () => FoundGuestsRequest.Instance, GuestAnswers.ToApi, stop);

    public async Task<IReadOnlyList<UnmanagedGuest>> GetUnmanagedAsync(CancellationToken stop)
    {
        var found = await node.AskAsync(() => FoundGuestsRequest.Instance, (FoundGuestsReport report) => report, stop)
            .ConfigureAwait(false);
        // The page polls this, and the list of resources is long.
        return found.Nodes.TrueForAll(each => each.Guests.IsEmpty) ? [] : await node.AskAsync(
            () => new ResourceQuery(null),
            (ResourceReply known) => GuestAnswers.Unmanaged(found.Selection(known.Resources)),
            stop).ConfigureAwait(false);
    }

    public Task<Committed> AddResourceAsync(NewResource resource, CancellationToken stop) =>
        CommitAsync(
            () => new Submit(Addition(resource)) { TakesOver = resource.TakeOver, SkipsAdmission = resource.Force },
            stop);

    public Task<Committed> ChangeResourceAsync(string id, Guest guest, long digest, CancellationToken stop) =>
        EditResourceAsync(id, _ => guest, digest, force: false, stop);

    /// <summary>
    /// Reads, edits and writes a definition. A change in between makes the write fail if the caller gave a digest.
    /// Otherwise the edit is applied to the new definition.
    /// </summary>
    public async Task<Committed> EditResourceAsync(
        string id, Func<Guest, Guest> edit, long? digest, bool force, CancellationToken stop)
    {
        var record = await FindAsync(id, stop).ConfigureAwait(false);
        while (true)
        {
            var guest = edit(GuestAnswers.ToApi(record.Definition));
            try
            {
                return await SubmitAsync(
                    () => new SetResource(GuestAnswers.FromApi(record.Id, guest, record.Definition.Driver))
                    {
                        Digest = digest ?? record.ChangedIndex,
                    },
                    force,
                    guest.AllowDowntime,
                    stop).ConfigureAwait(false);
            }
            catch (AkkaHaException e) when (digest is null && e.Status != HttpStatusCode.GatewayTimeout)
            {
                var current = await FindAsync(id, stop).ConfigureAwait(false);
                if (current.ChangedIndex == record.ChangedIndex)
                    throw;
                record = current;
            }
        }
    }

    public Task<Committed> RemoveResourceAsync(string id, bool purge, CancellationToken stop) =>
        SubmitAsync(() => new RemoveResource(ResourceId.Parse(id)) { Purge = purge, OptsOut = true }, stop);

    public Task<Committed> SetStateAsync(string id, StateChange change, CancellationToken stop) => SubmitAsync(
        () => new SetRequested(ResourceId.Parse(id), (Core.Model.RequestedState)change.Requested)
        {
            Until = time.GetUtcNow() + Time.FromApi(change.ForSeconds, "forSeconds"),
            StopWithin = Time.FromApi(change.StopWithinSeconds, "stopWithinSeconds"),
            Digest = change.Digest,
        },
        change.Force,
        downtime: false,
        stop);

    public Task<Committed> MigrateAsync(string id, Move move, CancellationToken stop) =>
        SubmitAsync(
            () => Moving(id, move, MoveKind.Migrate) with { IsLiveOnly = true },
            move.Force,
            move.AllowDowntime,
            stop);

    public Task<Committed> RelocateAsync(string id, Move move, CancellationToken stop) =>
        SubmitAsync(() => Moving(id, move, MoveKind.Relocate), move.Force, move.AllowDowntime, stop);

    public Task<Committed> RestartAsync(string id, CancellationToken stop) =>
        SubmitAsync(() => new RestartResource(ResourceId.Parse(id)), stop);

    public Task<Committed> ClearAsync(string id, CancellationToken stop) =>
        SubmitAsync(() => new ClearError(ResourceId.Parse(id)), stop);

    public Task<Explanation> ExplainAsync(string id, CancellationToken stop) =>
        node.AskAsync(() => new ExplainRequest(ResourceId.Parse(id)), StatusAnswers.Of, stop);

    public Task<Plan> PlanAsync(IEnumerable<string> fail, CancellationToken stop) =>
        node.AskAsync(() => new PlanRequest([.. fail.Select(n => new NodeName(n))]), StatusAnswers.Of, stop);

    public Task<IReadOnlyDictionary<string, Group>> GetGroupsAsync(CancellationToken stop) =>
        node.AskAsync<ResourceReply, IReadOnlyDictionary<string, Group>>(
            () => new ResourceQuery(null), StatusAnswers.Groups, stop);

    public Task<Committed> PutGroupAsync(string name, Group group, bool allowOffline, CancellationToken stop) =>
        SubmitAsync(
            () => new PutGroup(GroupOf(name, group)) { AllowOffline = allowOffline },
            force: false,
            group.AllowDowntime,
            stop);

    /// <summary>Creates a group, and refuses to replace a different one of that name.</summary>
    public Task<Committed> AddGroupAsync(string name, Group group, bool allowOffline, CancellationToken stop) =>
        SubmitAsync(() => new PutGroup(GroupOf(name, group)) { AllowOffline = allowOffline, MustBeNew = true }, stop);

    public Task<Committed> RemoveGroupAsync(string name, CancellationToken stop) =>
        SubmitAsync(() => new RemoveGroup(new GroupName(name)), stop);

    public Task<IReadOnlyDictionary<string, Affinity>> GetAffinityAsync(CancellationToken stop) =>
        node.AskAsync<ResourceReply, IReadOnlyDictionary<string, Affinity>>(
            () => new ResourceQuery(null), StatusAnswers.Rules, stop);

    public Task<Committed> PutAffinityAsync(string name, Affinity rule, CancellationToken stop) => SubmitAsync(
        () => new PutAffinity(new AffinityRule(
            new RuleName(name),
            (Core.Model.AffinityKind)rule.Kind,
            rule.Strict,
            [.. rule.Resources.Select(ResourceId.Parse)])
        {
            ByZone = rule.Zones,
        }),
        force: false,
        rule.AllowDowntime,
        stop);

    public Task<Committed> RemoveAffinityAsync(string name, CancellationToken stop) =>
        SubmitAsync(() => new RemoveAffinity(new RuleName(name)), stop);

    public Task<Committed> SetMaintenanceAsync(string node, bool enabled, CancellationToken stop) =>
        PutMaintenanceAsync(node, new(enabled), stop);

    public Task<Committed> PutMaintenanceAsync(string node, Client.Maintenance maintenance, CancellationToken stop) =>
        SubmitAsync(
            () => new SetMaintenance(new NodeName(node), maintenance.Enabled),
            force: false,
            maintenance.AllowDowntime,
            stop);

    public Task<RollingMaintenance> GetRollingAsync(CancellationToken stop) =>
        node.AskAsync(() => new RollingQuery(), RollingAnswers.Of, stop);

    public Task<Committed> StartRollingAsync(NewRollingMaintenance request, CancellationToken stop) =>
        SubmitAsync(() => RollingAnswers.ToCommand(request), stop);

    public Task<Committed> StopRollingAsync(CancellationToken stop) => SubmitAsync(() => StopRolling.ByOperator, stop);

    public Task<ClusterActivity> GetActivityAsync(CancellationToken stop) =>
        node.AskAsync(() => new ActivityQuery(), LoadAnswers.Of, stop);

    public Task<IReadOnlyList<GuestProtection>> GetProtectionAsync(CancellationToken stop) =>
        node.AskAsync(() => new ProtectionQuery(), VerdictAnswers.Of, stop);

    public Task<IReadOnlyList<ClusterProblem>> GetProblemsAsync(CancellationToken stop) =>
        node.AskAsync(() => StatusRequest.Instance, reply => StatusAnswers.Of(reply).Findings, stop);

    public Task<Committed> MuteProblemAsync(ProblemMute mute, CancellationToken stop) =>
        SubmitAsync(() => new MuteProblems(mute.Kind, mute.Subject ?? "", TimeSpan.FromSeconds(mute.Seconds)), stop);

    public Task<IReadOnlyList<TokenInfo>> GetTokensAsync(CancellationToken stop) =>
        node.AskAsync(() => new CredentialsQuery(), CredentialAnswers.Tokens, stop);

    public async Task<CreatedToken> CreateTokenAsync(NewToken token, CancellationToken stop)
    {
        var secret = TokenSecret.New();
        var committed = await SubmitAsync(
            () => new CreateToken(
                token.Name, token.Role, TokenSecret.Hash(secret), TimeSpan.FromSeconds(token.Seconds)),
            stop).ConfigureAwait(false);
        return new(secret, committed.Index);
    }

    public Task<Committed> RevokeTokenAsync(string name, CancellationToken stop) =>
        SubmitAsync(() => new RevokeToken(name), stop);

    public Task<CertificateList> GetCertificatesAsync(CancellationToken stop) =>
        node.AskAsync(() => new CredentialsQuery(), CredentialAnswers.Certificates, stop);

    public Task<Committed> RevokeCertificateAsync(NewRevocation revocation, CancellationToken stop) =>
        SubmitAsync(() => CredentialAnswers.ToCommand(revocation), stop);

    public Task<Committed> BeginRehearsalAsync(NewRehearsal request, CancellationToken stop) =>
        SubmitAsync(() => new BeginRehearsal(RehearsalAnswers.FromApi(request)), stop);

    public Task<IReadOnlyList<RehearsalReport>> GetRehearsalsAsync(CancellationToken stop) =>
        node.AskAsync(() => new RehearsalQuery(), RehearsalAnswers.Reports, stop);

    public Task<IReadOnlyList<GuestRehearsal>> GetRecoveryTimesAsync(CancellationToken stop) =>
        node.AskAsync(() => new RecoveryQuery(), RehearsalAnswers.Of, stop);

    public Task<ClusterShutdown> GetShutdownAsync(CancellationToken stop) =>
        node.AskAsync(() => new ShutdownQuery(), ClusterAnswers.Of, stop);

    public Task<ClusterShutdown> PlanShutdownAsync(NewClusterShutdown request, CancellationToken stop) =>
        node.AskAsync(() => new ShutdownQuery(ClusterAnswers.ToCommand(request)), ClusterAnswers.Of, stop);

    public Task<Committed> BeginShutdownAsync(NewClusterShutdown request, CancellationToken stop) =>
        SubmitAsync(() => ClusterAnswers.ToCommand(request), stop);

    public Task<Committed> CancelShutdownAsync(CancellationToken stop) =>
        SubmitAsync(() => new EndShutdown(IsCancelled: true), stop);

    public Task<ClusterAutomation> GetOptionsAsync(CancellationToken stop) =>
        node.AskAsync(() => new OptionsQuery(), ClusterAnswers.Of, stop);

    public Task<Committed> SetOptionsAsync(AutomationChange change, CancellationToken stop) =>
        SubmitAsync(() => ClusterAnswers.ToCommand(change), stop);

    public Task<Committed> ForceResourceChangeAsync(string id, Guest guest, long digest, CancellationToken stop) =>
        EditResourceAsync(id, _ => guest, digest, force: true, stop);

    public Task<IReadOnlyList<ChecklistItem>> GetChecklistAsync(CancellationToken stop) =>
        node.AskAsync(() => new ChecklistQuery(), LoadAnswers.Of, stop);

    public Task<RebalancePlan> PlanRebalanceAsync(CancellationToken stop) =>
        node.AskAsync(() => new RebalanceRequest(Applies: false), LoadAnswers.Of, stop);

    public Task<RebalancePlan> RebalanceAsync(CancellationToken stop) =>
        node.AskAsync(() => new RebalanceRequest(Applies: true), LoadAnswers.Of, stop);

    public Task<Committed> SetArmedAsync(Arming arming, CancellationToken stop) =>
        SubmitAsync(() => new SetArmed(arming.Armed, arming.Armed ? "" : arming.Why), stop);

    public Task<FenceTest> TestFencingAsync(FenceTestOrder order, CancellationToken stop) =>
        node.AskAsync(() => new FenceTestRequest(NameOrNone(order.Node), order.Device), StatusAnswers.Of, stop);

    public Task<IReadOnlyList<DrillReport>> GetDrillsAsync(CancellationToken stop) =>
        node.AskAsync<DrillReply, IReadOnlyList<DrillReport>>(
            () => DrillQuery.Instance, reply => DrillAnswers.Reports(reply), stop);

    public Task<Committed> BeginDrillAsync(NewDrill drill, CancellationToken stop) =>
        SubmitAsync(() => DrillAnswers.FromApi(drill), stop);

    public Task<Committed> StopDrillAsync(string why, CancellationToken stop) =>
        SubmitAsync(() => new StopDrill(why), stop);

    public Task<IReadOnlyList<ScheduledDrill>> GetDrillSchedulesAsync(CancellationToken stop) =>
        node.AskAsync<DrillReply, IReadOnlyList<ScheduledDrill>>(
            () => DrillQuery.Instance, reply => DrillAnswers.ToApi(reply.Schedules), stop);

    public Task<IReadOnlyList<Outage>> GetOutagesAsync(CancellationToken stop) =>
        node.AskAsync(() => new OutageQuery(), (OutageReply reply) => OutageAnswers.ToApi(reply.Outages), stop);

    public Task<IReadOnlyList<Event>> GetHistoryAsync(string? subject, CancellationToken stop) =>
        new NodeEvents(node, subject).HistoryAsync(null, NodeEvents.DefaultLimit, stop);

    public Task<IReadOnlyList<Event>> GetHistoryFromAsync(DateTimeOffset from, CancellationToken stop) =>
        new NodeEvents(node).HistoryAsync(from, NodeEvents.MaxLimit, stop);

    public Task<IReadOnlyList<Event>> GetEventsAsync(long? since, CancellationToken stop) =>
        new NodeEvents(node).ListAsync(since, NodeEvents.DefaultLimit, stop);

    public IAsyncEnumerable<Event> FollowEventsAsync(long? since, CancellationToken stop) =>
        new NodeEvents(node).FollowAsync(since, time, stop);

    private static AddResource Addition(NewResource resource) =>
        new(GuestAnswers.FromApi(ResourceId.Parse(resource.Id), resource.Guest, DriverOf(resource)),
            (Core.Model.RequestedState)resource.Requested)
        {
            Node = NameOrNone(resource.Node),
        };

    private static DriverDefinition? DriverOf(NewResource resource)
    {
        if (resource.DriverConfiguration is not null && !Plugins.IsCustomDriver(resource.Driver))
            throw new FormatException("driverConfiguration is only for custom drivers; set driver, or leave it out");
        var from = resource.TakeOver ? resource.Node : null;
        foreach (var driver in Plugins.BuiltIn.Drivers)
        {
            if (driver.Recognize(resource.Id, resource.Guest?.Uuid, from, resource.Replicated) is { } own)
                return own;
        }

        if (resource.Replicated)
            throw new FormatException("replicated is only for the Proxmox guests that /v1/found lists");
        return resource.Driver is { } name ? new(name) { Content = resource.DriverConfiguration ?? "" } : null;
    }

    private static MoveResource Moving(string id, Move move, MoveKind kind) =>
        new(ResourceId.Parse(id), new NodeName(move.Target), kind, "an operator asked for it")
        {
            IsForced = move.Force,
        };

    private static ResourceGroup GroupOf(string name, Group group) =>
        new(new GroupName(name), group.Nodes.ToImmutableSortedDictionary(n => new NodeName(n.Key), n => n.Value))
        {
            Avoids = group.Avoid,
            Restricted = group.Restricted,
            Failback = group.Failback,
        };

    private static NodeName? NameOrNone(string? name) => name is null ? null : new NodeName(name);

    private Task<ResourceRecord> FindAsync(string id, CancellationToken stop) =>
        node.AskAsync(() => new ResourceQuery(ResourceId.Parse(id)), (ResourceReply reply) => reply.Resources[0], stop);

    private Task<Committed> SubmitAsync(Func<LogCommand> command, CancellationToken stop) =>
        SubmitAsync(command, force: false, downtime: false, stop);

    private Task<Committed> SubmitAsync(Func<LogCommand> command, bool force, bool downtime, CancellationToken stop) =>
        CommitAsync(() => new Submit(command()) { SkipsAdmission = force, AllowsDowntime = downtime }, stop);

    private Task<Committed> CommitAsync(Func<Submit> submit, CancellationToken stop) =>
        node.AskAsync(() => Encodable(submit()), (CommandAccepted accepted) => new Committed(accepted.Index), stop);

    // In-process calls bypass the JSON parser, so a null or an undefined enum value could reach the state log.
    private static Submit Encodable(Submit submit)
    {
        try
        {
            WireFormat.Read(WireFormat.ManifestOf(submit), WireFormat.Write(submit));
            return submit;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            throw new FormatException($"the command contains an invalid value: {e.Message}", e);
        }
    }
}
