using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Fencing;

/// <summary>One entry of <c>akkaha.fencing.devices</c>, with readers for keys that several types share.</summary>
internal sealed record DeviceEntry(
    string Name, ISettingsSection Section, NodeName Self, IReadOnlyCollection<NodeName> Nodes)
{
    public static readonly string[] TimingKeys = ["timeout", "call-timeout", "retries", "delay", "random-delay"];

    public ImmutableSortedDictionary<NodeName, string> ByNode(string key)
    {
        if (!Section.Has(key))
            return ImmutableSortedDictionary<NodeName, string>.Empty;
        var texts = Section.TextsByKey(key);
        var unknown = texts.Keys.FirstOrDefault(k => !NodeName.IsValid(k) || !Nodes.Contains(new NodeName(k)));
        return unknown is null
            ? texts.ToImmutableSortedDictionary(t => new NodeName(t.Key), t => t.Value)
            : throw Section.Wrong($"{key}.{unknown}", "names a node that is not in akkaha.nodes");
    }

    /// <summary>A BMC's <c>host</c> and <c>port</c>. The host may include the port.</summary>
    public (string Host, int Port) Address(int defaultPort)
    {
        var (host, included) = FenceAddress.Split(Section.Text("host"));
        var port = Section.Has("port") ? Section.Number("port", 1, ushort.MaxValue) : included ?? defaultPort;
        return included is null || included == port
            ? (host, port)
            : throw Section.Wrong(
                "host",
                FormattableString.Invariant($"includes the port {included}, which conflicts with the port setting"));
    }

    public SystemUuid? Uuid() => Section.Has("uuid")
        ? SystemUuid.Parse(Section.Text("uuid")) ?? throw Section.Wrong(
            "uuid", "is not a valid system UUID; run 'akkaha fence test' to see the UUID that the BMC reports")
        : null;

    public FenceTiming Timing(FenceTiming defaults) => defaults with
    {
        Deadline = Duration("timeout", minMilliseconds: 1000, maxMinutes: 10) ?? defaults.Deadline,
        CallTimeout = Duration("call-timeout", minMilliseconds: 100, maxMinutes: 5) ?? defaults.CallTimeout,
        Retries = Section.Has("retries") ? Section.Number("retries", 0, 10) : defaults.Retries,
        Delay = Duration("delay", minMilliseconds: 0, maxMinutes: 5) ?? defaults.Delay,
        RandomDelay = Duration("random-delay", minMilliseconds: 0, maxMinutes: 5) ?? defaults.RandomDelay,
    };

    public TimeSpan? Duration(string key, int minMilliseconds, int maxMinutes) => Section.Has(key)
        ? Section.Duration(key, TimeSpan.FromMilliseconds(minMilliseconds), TimeSpan.FromMinutes(maxMinutes))
        : null;
}
