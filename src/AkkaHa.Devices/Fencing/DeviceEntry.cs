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
