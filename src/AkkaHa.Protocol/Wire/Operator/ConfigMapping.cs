using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Protocol.ConfigSync;
using AkkaHa.Protocol.Operator;
using AkkaHa.Protocol.Wire.Guests;
using Google.Protobuf;

namespace AkkaHa.Protocol.Wire.Operator;

/// <summary>The wire form of configuration changes.</summary>
internal static class ConfigMapping
{
    public static IReadOnlyList<Codec> Codecs { get; } =
    [
        Codec.Of<ShowConfig, ConfigRequestPb>(
            "config.text?", _ => new(), ConfigRequestPb.Parser, _ => new()),
        Codec.Of<ReloadConfig, ConfigRequestPb>(
            "config.reload", _ => new(), ConfigRequestPb.Parser, _ => new()),
        Codec.Of<CommittedConfigRequest, ConfigRequestPb>(
            "config.committed?", _ => new(), ConfigRequestPb.Parser, _ => new()),
        Codec.Of<ConfigText, ConfigTextPb>(
            "config.text",
            m => new() { Revision = m.Revision, Text = m.Text },
            ConfigTextPb.Parser,
            w => new(w.Revision, w.Text)),
        Codec.Of<ChangeConfig, ChangeConfigPb>(
            "config.change", Write, ChangeConfigPb.Parser, Read),
        Codec.Of<NodeConfigResult, NodeConfigResultPb>(
            "config.result", Write, NodeConfigResultPb.Parser, Read),
        Codec.Of<ConfigBundle, ConfigBundlePb>(
            "config.bundle", Write, ConfigBundlePb.Parser, Read),
        Codec.Of<ConfigReport, ConfigReportPb>(
            "config.report",
            m => new() { Committed = m.Committed ?? 0, Nodes = { m.Nodes.Select(Write) }, Absent = { Names(m.Absent) } },
            ConfigReportPb.Parser,
            w => new(w.Committed > 0 ? w.Committed : null, [.. w.Nodes.Select(Read)], Nodes(w.Absent))),
        Codec.Of<ChangeNode, ChangeNodePb>(
            "op.node",
            m => new() { Node = m.Node.Value, Removes = m.Removes, By = m.By, AllowsDowntime = m.AllowsDowntime },
            ChangeNodePb.Parser,
            w => new(ModelMapping.Node(w.Node), w.Removes) { By = w.By, AllowsDowntime = w.AllowsDowntime }),
        Codec.Of<NodeChangeProgress, NodeChangeProgressPb>(
            "op.node-progress",
            m => new() { WaitsFor = m.WaitsFor },
            NodeChangeProgressPb.Parser,
            w => new(w.WaitsFor)),
        Codec.Of<StageConfig, StageConfigPb>(
            "config.stage",
            m => new() { Bundle = Write(m.Bundle), Committed = Write(m.Committed), DryRun = m.IsDryRun },
            StageConfigPb.Parser,
            w => new(Read(w.Bundle ?? throw ModelMapping.Missing("files")), Read(w.Committed), w.DryRun)),
        Codec.Of<ConfigGossip, ConfigGossipPb>(
            "config.gossip",
            m => new() { Node = m.Node.Value, Revision = Write(m.Revision), Digests = { m.Digests } },
            ConfigGossipPb.Parser,
            w => new(ModelMapping.Node(w.Node), Read(w.Revision), w.Digests.ToImmutableSortedDictionary())),
        Codec.Of<CommittedConfig, CommittedConfigPb>(
            "config.committed",
            m => new() { Revision = Write(m.Revision), Generation = m.Generation, Retired = { Names(m.Retired) } },
            CommittedConfigPb.Parser,
            w => new(Read(w.Revision), w.Generation, Nodes(w.Retired))),
        Codec.Of<InstallConfig, ConfigRevisionPb>(
            "config.install", m => Write(m.Revision), ConfigRevisionPb.Parser, w => new(Read(w))),
    ];

    public static ConfigRevisionPb Write(ConfigRevision m) =>
        new() { Generation = m.Generation, Number = m.Number, Id = m.Id.ToWire() };

    public static ConfigRevision Read(ConfigRevisionPb? w) =>
        w is null ? default : new(w.Generation, w.Number, ModelMapping.Uuid(w.Id));

    public static AddNodePb Write(AddNode m) => new() { Node = m.Node.Value, Votes = m.Votes };

    public static AddNode Read(AddNodePb w) => new(ModelMapping.Node(w.Node), w.Votes);

    public static CommitConfigPb Write(CommitConfig m) => new()
    {
        Revision = Write(m.Revision),
        AddedNodes = { m.Change.AddedNodes.Select(Write) },
        RemovedNodes = { Names(m.Change.RemovedNodes) },
        RemovedStorages = { m.Change.RemovedStorages },
    };

    public static CommitConfig Read(CommitConfigPb w) =>
        new(Read(w.Revision), new([.. w.AddedNodes.Select(Read)], Nodes(w.RemovedNodes), [.. w.RemovedStorages]));

    public static RosterPb? Write(Roster m) => m == Roster.Empty ? null : new()
    {
        Joining = { Names(m.Joining) },
        Removed = { Names(m.Removed) },
        ReservedSlots = { m.ReservedSlots.ToDictionary(slot => slot.Key.Value, slot => slot.Value) },
    };

    public static Roster Read(RosterPb? w) => w is null ? Roster.Empty : new(
        [.. Nodes(w.Joining)],
        [.. Nodes(w.Removed)],
        w.ReservedSlots.ToImmutableSortedDictionary(slot => ModelMapping.Node(slot.Key), slot => slot.Value));

    private static ChangeConfigPb Write(ChangeConfig m)
    {
        var wire = new ChangeConfigPb
        {
            ReadsDisk = m.ReadsDisk,
            Without = m.Without?.Value ?? "",
            Secrets = { m.Secrets.Select(Write) },
            DryRun = m.IsDryRun,
            By = m.By,
        };
        if (m.Text is { } text)
            wire.Text = text;
        if (m.BasedOn is { } revision)
            wire.BasedOn = revision;
        return wire;
    }

    private static ChangeConfig Read(ChangeConfigPb w) => new()
    {
        Text = w.HasText ? w.Text : null,
        ReadsDisk = w.ReadsDisk,
        Without = w.Without.Length > 0 ? ModelMapping.Node(w.Without) : null,
        Secrets = [.. w.Secrets.Select(Read)],
        BasedOn = w.HasBasedOn ? w.BasedOn : null,
        IsDryRun = w.DryRun,
        By = w.By,
    };

    private static NodeConfigResultPb Write(NodeConfigResult m) => new()
    {
        Node = m.Node.Value,
        Revision = Write(m.Revision),
        Error = m.Error ?? "",
        Changes = { m.Changes },
        NeedRestart = { m.NeedRestart },
    };

    private static NodeConfigResult Read(NodeConfigResultPb w) => new(ModelMapping.Node(w.Node), Read(w.Revision))
    {
        Error = w.Error.Length > 0 ? w.Error : null,
        Changes = [.. w.Changes],
        NeedRestart = [.. w.NeedRestart],
    };

    private static ConfigBundlePb Write(ConfigBundle m) =>
        new() { Revision = Write(m.Revision), Files = { m.Files.Select(Write) } };

    private static ConfigBundle Read(ConfigBundlePb w) => new(Read(w.Revision), [.. w.Files.Select(Read)]);

    private static ConfigFilePb Write(ConfigFile m) =>
        new() { Name = m.Name, Content = ByteString.CopyFrom(m.Content.AsSpan()) };

    private static ConfigFile Read(ConfigFilePb w) => new(w.Name, [.. w.Content.Span]);

    private static IEnumerable<string> Names(IEnumerable<NodeName> nodes) => nodes.Select(node => node.Value);

    private static ImmutableList<NodeName> Nodes(IEnumerable<string> names) => [.. names.Select(ModelMapping.Node)];
}
