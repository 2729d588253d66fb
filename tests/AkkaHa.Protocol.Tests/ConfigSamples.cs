using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Protocol.ConfigSync;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Protocol.Tests;

internal static class ConfigSamples
{
    private static readonly NodeName Node = new("pve4");
    private static readonly ConfigFile Secret = new("secrets/bmc", [1, 2, 3]);

    public static ConfigRevision Revision { get; } = new(2, 7, new Guid(1, 2, 3, new byte[8]));

    public static Roster Roster => new([Node], [new("pve5")], Roster.Empty.ReservedSlots.Add(Node, 4));

    public static IEnumerable<LogCommand> Commands =>
    [
        new CommitConfig(Revision, new([new(Node, true)], [new("pve5")], ["nfs"])),
        new AddNode(Node, true),
        new RemoveNode(Node),
    ];

    public static IEnumerable<object> Messages =>
    [
        new ShowConfig(),
        new ReloadConfig(),
        new CommittedConfigRequest(),
        new ConfigText(3, "a = b"),
        new ChangeConfig(),
        new ChangeConfig { Text = "a", ReadsDisk = true, Without = Node, Secrets = [Secret], BasedOn = 3, IsDryRun = true, By = "me" },
        new NodeConfigResult(Node, Revision) { Error = "no", Changes = ["+ a"], NeedRestart = ["a"] },
        new ConfigReport(7, [new(Node, default)], [Node]),
        new ChangeNode(Node, true) { By = "me", AllowsDowntime = true },
        new NodeChangeProgress("emptying"),
        new ConfigBundle(Revision, [Secret]),
        new StageConfig(new(Revision, [Secret]), Revision, true),
        new InstallConfig(Revision),
        new ConfigGossip(Node, Revision, ImmutableSortedDictionary<string, string>.Empty.Add("a", "b")),
        new CommittedConfig(Revision, 3, [Node]),
    ];
}
