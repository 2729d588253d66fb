using System.Collections.Immutable;
using System.Globalization;
using AkkaHa.Cluster.StateLog;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Core.State;
using AkkaHa.Devices.Events;
using AkkaHa.Devices.Inventory;
using AkkaHa.Node.State;
using Microsoft.Data.Sqlite;

namespace AkkaHa.Node.Tests.State;

/// <summary>
/// Cluster data directories from earlier versions (<c>released</c>, by commit), compared with that version's output for
/// them. In the cluster of 48c1a5b, pve3 lost its power.
/// </summary>
// Not parallel: each test closes all pooled connections when it ends.
[Collection("SQLite connections")]
public sealed class ReleasedDataTests : IDisposable
{
    private const string First = "48c1a5b";
    private const string Second = "03a21de";
    private const string Third = "9c9356f";
    private const string Fourth = "386129f";
    private const string Fifth = "91b67cd";
    private const string Sixth = "df03b05a";

    private readonly string _folder = Directory.CreateTempSubdirectory("akkaha-released").FullName;
    private readonly Transcript _said;

    public ReleasedDataTests()
    {
        var released = Path.Combine(AppContext.BaseDirectory, "released");
        foreach (var file in Directory.EnumerateFiles(released, "*", SearchOption.AllDirectories))
        {
            var copy = Path.Combine(_folder, Path.GetRelativePath(released, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }

        _said = Said(First);
    }

    public void Dispose()
    {
        SqliteConnection.ClearAllPools();
        Directory.Delete(_folder, recursive: true);
    }

    [Theory]
    [InlineData("pve1")]
    [InlineData("pve2")]
    public async Task Resources_groups_rules_nodes_and_votes_open_as_they_were_left(string node)
    {
        var state = await Follow(node);

        Assert.Equal(_said.Rows("akkaha resource list", "resource"), state.Resources.Values.Select(Row));
        Assert.Equal(_said.Rows("akkaha group list", "group"), state.Groups.Values.Select(g => Row(g, state)));
        Assert.Equal(_said.Rows("akkaha affinity list", "rule"), state.Affinity.Select(Row));
        Assert.Equal(["pve1", "pve2"], state.Configuration!.Voters.Keys.Select(n => n.Value));
        Assert.Contains(FormattableString.Invariant($"generation {state.Configuration.Generation}, configuration {state.Configuration.Index}"), _said.Lines("akkaha quorum status")[0], StringComparison.Ordinal);
        Assert.Equal(
            _said.Rows("akkaha status", "resource").Select(row => row[^1]), state.Resources.Values.Select(r => r.Reason ?? ""));
        Assert.Equal(
            [("pve1", NodeCondition.Online, false), ("pve2", NodeCondition.Online, true), ("pve3", NodeCondition.Offline, false)],
            state.Nodes.Values.Select(n => (n.Name.Value, n.Condition, n.Maintenance)));
        Assert.Equal(["", "", "proven off by power-pve3"], state.Nodes.Values.Select(n => n.Proof is { Kind: ProofKind.Device } proof ? $"proven off by {proof.By}" : ""));
        Assert.Equal("pve3 was downed by the split-brain resolver", state.Nodes[new NodeName("pve3")].Reason);
        Assert.False(state.IsArmed);
        Assert.Equal(ShutdownPolicy.Migrate, state.ShutdownPolicy);
    }

    [Theory]
    [InlineData("pve1", 100)]
    [InlineData("pve1", 102)]
    [InlineData("pve2", 100)]
    [InlineData("pve2", 102)]
    public async Task A_resource_opens_with_all_its_settings_and_where_it_may_run(string node, int vm)
    {
        var state = await Follow(node);

        Assert.Equal(_said.Lines($"akkaha resource show vm:{vm}"), Show(state.Resources[ResourceId.Vm(vm)], state));
    }

    [Fact]
    public async Task The_journal_at_a_power_cut_is_a_prefix_of_the_other_journals()
    {
        var torn = await StateStore.Verify(Journal("pve3"), new NodeName("pve3"));
        var whole = await StateStore.Verify(Journal("pve1"), new NodeName("pve1"));

        Assert.NotEmpty(torn.Replica.Log.Entries);
        Assert.Equal(whole.Replica.Log.Entries.Take(torn.Replica.Log.Entries.Count()).Select(e => e.Describe()), torn.Replica.Log.Entries.Select(e => e.Describe()));
        var boot = File.ReadLines(Path.Combine(_folder, First, "pve3", "guests")).First();
        Assert.Equal([new Boot(new NodeName("pve3"), new BootId(boot))], torn.State.Resources[ResourceId.Vm(102)].MayRun);
    }

    [Theory]
    [InlineData("pve1", First)]
    [InlineData("pve2", First)]
    [InlineData("pve1", Second)]
    [InlineData("pve1", Third)]
    [InlineData("pve1", Fourth)]
    [InlineData("pve1", Fifth)]
    [InlineData("pve1", Sixth)]
    public async Task An_extended_journal_holds_old_and_new_entries(string node, string release)
    {
        var self = new NodeName(node);
        var before = await Follow(node, release);
        var first = (await StateStore.Verify(Journal(node, release), self)).Replica;
        long last;
        await using (var replica = RunningReplica.On(Journal(node, release), self, LogSettings.Default with { SnapshotEvery = 1 }))
        {
            // A second snapshot begins only when the first is on disk and has replaced everything that the earlier
            // version wrote.
            var crm = await NewCrm.Of(replica, self);
            do
                last = await crm.Append(new NoOp());
            while ((await replica.Ask<Fetched>(new Fetch(crm.Header, 0, 1))).Snapshot is not { } snapshot
                || snapshot.Index <= LastEntry(release));
        }

        var after = await StateStore.Verify(Journal(node, release), self);

        Assert.Equal((first.Id, first.StartCounter + 1, last), (after.Replica.Id, after.Replica.StartCounter, after.Replica.Log.LastIndex));
        Assert.NotNull(after.Replica.Log.Snapshot);
        Assert.All(before.Resources.Values, r => Assert.Equal(Show(r, before), Show(after.State.Resources[r.Id], after.State)));
    }

    [Theory]
    [InlineData("pve1")]
    [InlineData("pve2")]
    [InlineData("pve3")]
    public async Task The_second_release_opens_with_its_resources_rules_and_hardware(string node)
    {
        var said = Said(Second);

        var state = await Follow(node, Second);

        Assert.Equal(said.Rows("akkaha status", "resource"), state.Resources.Values.Select(r => Row(r)[..5]));
        Assert.Equal(said.Rows("akkaha group list", "group"), state.Groups.Values.Select(g => Row(g, state)));
        Assert.Equal(said.Rows("akkaha affinity list", "rule"), state.Affinity.Select(Row));
        Assert.Equal(["pve1", "pve2", "pve3"], state.Configuration!.Voters.Keys.Select(n => n.Value));
        var web = Answers.GuestAnswers.ToApi(state.Resources[ResourceId.Vm(200)].Definition);
        var json = System.Text.Json.JsonSerializer.Serialize(web, Client.ApiJson.Options);
        Assert.All(
            ["41cecc11-7001", "web.qcow2", "DATA01", "vmbr0", "52:54:00:00:00:01", "pc-i440fx-7.2", "x86-64-v3"],
            value => Assert.Contains(value, json, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("pve1")]
    [InlineData("pve2")]
    [InlineData("pve3")]
    public async Task The_third_release_opens_with_its_libvirt_domains_and_policies(string node)
    {
        var said = Said(Third);

        var state = await Follow(node, Third);

        Assert.Equal(said.Rows("akkaha status", "resource"), state.Resources.Values.Select(r => Row(r)[..5]));
        Assert.Equal(said.Rows("akkaha group list", "group"), state.Groups.Values.Select(g => Row(g, state)));
        Assert.Equal(said.Rows("akkaha affinity list", "rule"), state.Affinity.Select(Row));
        foreach (var (vm, source, policy) in new[] { (200, "pve1", "stop"), (201, "pve3", "restart") })
        {
            var resource = state.Resources[ResourceId.Vm(vm)];
            var (guest, driver) = (resource.Definition, resource.Definition.Driver!);
            var shown = Show(resource, state).Where(line => !line.StartsWith("may run on", StringComparison.Ordinal));
            Assert.All(shown, line => Assert.Contains(
                said.Lines($"akkaha resource show {guest.Name}"),
                released => (released + " (").StartsWith(line + " (", StringComparison.Ordinal)));
            Assert.Equal(("libvirt", source, policy), (driver.Name, driver.Source?.Value, Word(guest.OnShutdown)));
        }
    }

    [Theory]
    [InlineData("pve1")]
    [InlineData("pve2")]
    [InlineData("pve3")]
    public async Task The_fourth_release_opens_with_its_priorities_timeouts_and_rehearsals(string node)
    {
        var said = Said(Fourth);

        var state = await Follow(node, Fourth);

        Assert.Equal(said.Rows("akkaha status", "resource"), state.Resources.Values.Select(r => Row(r)[..5]));
        Assert.Equal(said.Rows("akkaha group list", "group"), state.Groups.Values.Select(g => Row(g, state)));
        Assert.Equal(said.Rows("akkaha affinity list", "rule"), state.Affinity.Select(Row));
        var web = state.Resources[ResourceId.Vm(200)].Definition;
        Assert.Equal((7, TimeSpan.FromSeconds(540), "libvirt"), (web.Priority, web.StartTimeout, web.Driver?.Name));
        var rehearsal = Assert.Single(state.Rehearsals.Standing[web.Id]);
        Assert.Equal(("pve2", "passed"), (rehearsal.Node?.Value, Word(rehearsal.Outcome.Verdict)));
        Assert.Equal(FeatureLevel.Oldest, state.FeatureLevel);
    }

    [Theory]
    [InlineData("pve1")]
    [InlineData("pve2")]
    [InlineData("pve3")]
    public async Task The_fifth_release_opens_with_its_tokens_and_feature_level(string node)
    {
        var said = Said(Fifth);

        var state = await Follow(node, Fifth);

        Assert.Equal(said.Rows("akkaha status", "resource"), state.Resources.Values.Select(r => Row(r)[..5]));
        Assert.Equal(said.Rows("akkaha group list", "group"), state.Groups.Values.Select(g => Row(g, state)));
        Assert.Equal(said.Rows("akkaha affinity list", "rule"), state.Affinity.Select(Row));
        var token = Assert.Single(state.Credentials.Tokens);
        string[] row = [token.Name, token.Role, "valid", $"{token.Expires:u}", token.CreatedBy];
        Assert.Equal([row], said.Rows("akkaha api token list", "token"));
        var rehearsal = Assert.Single(state.Rehearsals.Standing[ResourceId.Vm(200)]);
        Assert.Equal(("pve2", "passed"), (rehearsal.Node?.Value, Word(rehearsal.Outcome.Verdict)));
        Assert.Equal((4, FeatureLevel.Oldest), ((int)state.RecordedLevel, state.FeatureLevel));
    }

    [Theory]
    [InlineData("pve1")]
    [InlineData("pve2")]
    [InlineData("pve3")]
    public async Task The_sixth_release_opens_with_its_marks_and_permits_to_hold(string node)
    {
        var said = Said(Sixth);

        var state = await Follow(node, Sixth);

        Assert.Equal(said.Rows("akkaha status", "resource"), state.Resources.Values.Select(r => Row(r)[..5]));
        Assert.Equal(said.Rows("akkaha group list", "group"), state.Groups.Values.Select(g => Row(g, state)));
        Assert.Equal(said.Rows("akkaha affinity list", "rule"), state.Affinity.Select(Row));
        Assert.All(state.Resources.Values, guest => Assert.NotEqual(GuestData.Unknown, guest.Data));
        Assert.All(state.Nodes.Values, host => Assert.True(host.Freeze?.Holds));
        Assert.Equal(5, (int)state.RecordedLevel);
    }

    [Theory]
    [InlineData(Third)]
    [InlineData(Fourth)]
    [InlineData(Fifth)]
    public void The_feeder_files_and_owner_records_of_a_release_are_read(string release)
    {
        var boot = Directory.GetDirectories(Path.Combine(_folder, release, "pve1"), "boot-*").Single();
        var records = Directory.GetFiles(Path.Combine(_folder, release, "shared", ".akkaha")).ToDictionary(
            file => Path.GetFileNameWithoutExtension(file), file => OwnershipRecord.Parse(File.ReadAllText(file)));

        Assert.Equal(
            [("vm:100", null), ("vm:101", null), ("vm:200", "libvirt"), ("vm:201", "libvirt")],
            new TraitFile(boot).Read().Select(guest => (guest.Id.ToString(), guest.Driver)));
        Assert.Equal(Path.GetFileName(boot), $"boot-{records["vm-200"].Owner.Id.Value}");
        Assert.Equal(
            ["vm:100", "vm:101", "vm:200", "vm:201"],
            records.Values.Select(record => record.Guest?.ToString()).OfType<string>().Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData(First)]
    [InlineData(Second)]
    [InlineData(Third)]
    [InlineData(Fourth)]
    [InlineData(Fifth)]
    [InlineData(Sixth)]
    public async Task A_backup_with_the_tables_of_a_release_can_be_restored(string release)
    {
        var (self, backup) = (new NodeName("pve1"), Path.Combine(_folder, "backup.db"));
        var data = Directory.CreateDirectory(Path.Combine(_folder, "restored")).FullName;
        var saved = await StateStore.BackUp(Path.Combine(_folder, release, "pve1"), backup, self);

        await StateStore.Restore(backup, data, self, DateTimeOffset.UnixEpoch);

        var restored = await StateStore.Verify(StateStore.JournalIn(data), self);
        Assert.Equal(LastEntry(release), saved.Replica.Log.LastIndex);
        Assert.Equal(saved.State.Describe(), restored.State.Describe());
    }

    [Fact]
    public async Task Old_events_are_still_readable()
    {
        var said = _said.Lines("akkaha events");

        var events = await new SqliteEventStore(Path.Combine(_folder, First, "pve1", "events.db"), 1000, TimeProvider.System).AfterAsync(0, said.Count);

        Assert.Equal(said, events.Select(e => string.Create(
            CultureInfo.InvariantCulture, $"{e.At:yyyy-MM-dd HH:mm:ss.fff} pve1 {e.Kind,-18} {e.Subject,-8} {e.Text}{(e.By.Length > 0 ? $" [{e.By}]" : "")}")));
    }

    /// <summary>Starts a node's replica. A new CRM then tells it that all its entries are committed.</summary>
    private async Task<ClusterState> Follow(string node, string release = First)
    {
        var self = new NodeName(node);
        await using var replica = RunningReplica.On(Journal(node, release), self);
        var crm = await NewCrm.Of(replica, self);
        Assert.Equal(LastEntry(release), await crm.Append());
        return (await replica.Ask<ReplicaStatus>(ReplicaStatusRequest.Instance)).Committed;
    }

    private static string[] Row(ResourceRecord r) =>
    [
        r.Id.ToString(), r.Definition.Name, Word(r.Requested), Word(r.Actual), r.Owner?.Node.Value ?? "-",
        FormattableString.Invariant($"{r.Definition.MemoryMib} MiB"), Text(r.Definition.Cpus), r.Definition.Group?.Value ?? "-",
    ];

    private static string[] Row(ResourceGroup g, ClusterState state) =>
    [
        g.Name.Value, string.Join(' ', g.Nodes.Select(n => FormattableString.Invariant($"{n.Key}={n.Value}"))), g.Restricted ? "yes" : "no",
        g.Failback ? "on" : "off", string.Join(' ', state.Resources.Values.Where(r => r.Definition.Group == g.Name).Select(r => r.Id)),
    ];

    private static string[] Row(AffinityRule r) => [r.Name.Value, r.Strict ? "strict" : "soft", Word(r.Kind), string.Join(' ', r.Resources)];

    private static IEnumerable<string> Show(ResourceRecord r, ClusterState state)
    {
        var d = r.Definition;
        (string Key, string Value)[] fields =
        [
            ("resource", r.Id.ToString()), ("digest", Text(r.ChangedIndex)), ("name", d.Name), ("uuid", d.Uuid.ToString()), ("requested", Word(r.Requested)),
            ("actual", Word(r.Actual)), ("node", r.Owner?.Node.Value ?? "-"), ("last node", r.LastNode?.Value ?? "-"), ("may run on", string.Join(", ", r.MayRun)),
            ("memory", FormattableString.Invariant($"{d.MemoryMib} MiB")), ("cpus", Text(d.Cpus)), .. d.Disks.Select(disk => ("disk", $"{disk.Storage}:{disk.Path}")),
            ("group", d.Group?.Value ?? "-"), ("failback", d.Failback?.ToString() ?? "as the group says"), ("max-restart", Text(d.MaxRestart)),
            ("max-relocate", Text(d.MaxRelocate)), ("boot order", d.BootOrder is { } order ? Text(order) : "-"), ("start delay", Seconds(d.StartDelay)),
            ("after", d.After.IsEmpty ? "-" : $"{string.Join(", ", d.After)} (each for {Seconds(d.ReadinessTimeout)} at most)"),
            ("rto", d.Rto is { } rto ? Seconds(rto) : "-"), ("on stop failure", Word(d.OnStopFailure)), ("on storage failure", Word(d.OnStorageFailure)),
            ("health", d.Health?.Describe() ?? "-"), .. state.Affinity.Of(r.Id).Select(rule => ("affinity", $"{rule.Name}: {rule.Describe()}")),
        ];
        return fields.Select(f => $"{f.Key + ":",-20}{f.Value}");
    }

    private static string Word<T>(T value)
        where T : struct, Enum => value.ToString().ToLowerInvariant();

    private static string Text(long value) => value.ToString(CultureInfo.InvariantCulture);

    private static string Seconds(TimeSpan time) => FormattableString.Invariant($"{time.TotalSeconds:0.###} s");

    private static long LastEntry(string release) =>
        release switch { First => 56, Second => 51, Third => 58, Fourth => 65, Fifth => 73, _ => 28 };

    private Transcript Said(string release) => new(File.ReadAllText(Path.Combine(_folder, release, "said.txt")));

    private string Journal(string node, string release = First) =>
        StateStore.JournalIn(Path.Combine(_folder, release, node));

    /// <summary>Acts as the CRM of the next epoch towards one replica, and commits all its entries.</summary>
    private sealed class NewCrm(RunningReplica replica, RequestHeader header, long lastIndex, Epoch lastEpoch)
    {
        public RequestHeader Header => header;

        public static async Task<NewCrm> Of(RunningReplica replica, NodeName self)
        {
            var status = await replica.Ask<ReplicaStatus>(ReplicaStatusRequest.Instance);
            var epoch = new Epoch(status.PromisedEpoch.Number + 1, self, 1);
            var header = new RequestHeader(self, epoch, status.Configuration!.Version, status.Configuration.VoterOn(self));
            var promise = await replica.Ask<Promise>(new Prepare(header));
            return new NewCrm(replica, header, promise.LastIndex, promise.LastEpoch);
        }

        public async Task<long> Append(params LogCommand[] commands)
        {
            var entries = commands.Select((command, i) => new LogEntry(lastIndex + 1 + i, header.Epoch, command)).ToImmutableArray();
            var request = new Append(
                header, lastIndex, lastEpoch, entries, lastIndex + entries.Length, 1, ImmutableSortedDictionary<NodeName, Acknowledgement>.Empty);
            lastIndex = (await replica.Ask<Appended>(request)).MatchIndex;
            lastEpoch = entries.IsEmpty ? lastEpoch : header.Epoch;
            return lastIndex;
        }
    }
}
