using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.State.Nodes;
using AkkaHa.Protocol.Lrm;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Protocol.Tests;

/// <summary>Messages about guests whose driver owns the definition.</summary>
internal static class DriverSamples
{
    private static readonly NodeName _node = new("pve1");

    private static readonly ImmutableSortedDictionary<ResourceId, string> _cannotRun =
        ImmutableSortedDictionary<ResourceId, string>.Empty.Add(ResourceId.Vm(100), "the bridge br0 is missing");

    private static readonly MarkSeries _series = new(_node, 1_700_000_000_000);

    public static GuestData Data { get; } = new(
        GuestData.Unknown.Series.Add("vms", _series),
        new GuestDisks([new("volume pool/web01", FingerprintKind.Place, "web01", "vms")]) { BoundBecause = "It is local." });

    public static ResourceDefinition Guest { get; } = new(ResourceId.Vm(100), Guid.AllBitsSet, "web01", 64, 1, [])
    {
        Driver = new("libvirt")
        {
            Version = 1,
            Content = "secret",
            Revision = 7,
            PendingDisks = "/mnt/next.raw",
            Claims = ClaimSet.Of([Claim.Port(5901, "127.0.0.1"), Claim.HugePages(2048, 32)]),
            Source = _node,
            BoundBecause = "USB",
            Startup = new(0, TimeSpan.FromSeconds(30), TimeSpan.FromSeconds(300)),
            Platform = new("web", IsFenceable: true, TimeSpan.FromSeconds(8)),
        },
    };

    public static IEnumerable<object> All =>
    [
        new HandOverReply(Guest.Uuid, HandOverStep.Hold, new HandOverOutcome(null) { Guest = Guest }),
        new OwnGuests(_node, [new("web02", Guest)]),
        new OwnGuests(_node, [new("web01", Guest) { IsOff = true, Exemption = "CD", IsInstaller = true, Changes = ["autostart"] }])
        {
        },
        new ReadinessRequest([Guest]),
        new NodeReadiness(_node, _cannotRun),
        new ReadinessReport([new NodeReadiness(_node, _cannotRun)], [_node]),
        new ResourceQuery(null) { DriverDigest = 5, IncludesAll = true, KnownIndex = 7 },
        new ResourceReply([], [], []) { Digest = 5, Index = 9, IsPartial = true },
        new KnownMarks(Guid.AllBitsSet, "vms", [new(_series, 9)], _series),
        new ResourceReply([], [], [])
        {
            Digest = 5,
            Hosts = ImmutableSortedDictionary<NodeName, HostState>.Empty.Add(_node, HostState.GuestsGone),
        },
        new NodeReport(
            new Session(new Boot(_node, new BootId("boot")), 1), "id", 1, 64,
            ImmutableSortedDictionary<ResourceId, GuestReport>.Empty)
        {
            Drivers = ["qemu", "libvirt"],
            CannotRun = _cannotRun,
            CannotReceive = _cannotRun,
            Marks = [new("vms", IsRead: true, _series, [new(_series, MarkAge.Recent)], "it is full")],
            Disks = ImmutableSortedDictionary<ResourceId, GuestDisks>.Empty.Add(ResourceId.Vm(100), Data.Disks),
            ReplicaDeadlines = ImmutableSortedDictionary<ResourceId, DateTimeOffset>.Empty
                .Add(ResourceId.Vm(100), DateTimeOffset.FromUnixTimeSeconds(1_700_003_600)),
            Replicas = ImmutableSortedDictionary<ResourceId, DateTimeOffset>.Empty
                .Add(ResourceId.Vm(100), DateTimeOffset.FromUnixTimeSeconds(1_700_000_000)),
        },
    ];
}
