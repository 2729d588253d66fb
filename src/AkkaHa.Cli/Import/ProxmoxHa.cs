using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Following;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Proxmox.Ha;

namespace AkkaHa.Cli.Import;

/// <summary>One guest's Proxmox HA settings, translated for AkkaHa.</summary>
internal sealed record HaSettings
{
    public static HaSettings None { get; } = new();

    /// <summary>The nodes that it prefers or is restricted to; null if there are none.</summary>
    public ResourceGroup? Group { get; init; }

    /// <summary>Whether it moves back to a preferred node automatically; null to use the group's setting.</summary>
    public bool? Failback { get; init; }

    /// <summary>How many times a failed start is retried on the same node.</summary>
    public int MaxRestart { get; init; } = 1;

    /// <summary>How many times another node is tried after that.</summary>
    public int MaxRelocate { get; init; } = 1;

    public bool IsExemptFromBalancing { get; init; }

    /// <summary>The rules that name it, with all their resources.</summary>
    public ImmutableList<AffinityRule> Rules { get; init; } = [];
}

/// <summary>Proxmox's HA configuration, for the guests that are imported from it.</summary>
internal sealed class ProxmoxHa(HaTexts texts)
{
    // Only what the files say is carried over, and no default of a Proxmox version.
    private readonly HaConfig _config = HaParser.Parse(texts, new(HasRules: false));

    /// <inheritdoc cref="HaConfig.Infeasible" />
    public IEnumerable<string> Infeasible => _config.Infeasible;

    /// <summary>Reads the directory. A missing file counts as empty.</summary>
    /// <exception cref="FormatException">A file has an entry that is not understood.</exception>
    public static ProxmoxHa Read(string directory)
    {
        var ha = new ProxmoxHa(new(Text("resources.cfg"), Text("groups.cfg"), Text("rules.cfg")));
        return ha._config.Unknown.IsEmpty
            ? ha
            : throw new FormatException(string.Join("\n  ", ha._config.Unknown.Prepend("Nothing was changed.")));

        string Text(string name) => Path.Combine(directory, name) is var file && File.Exists(file)
            ? string.Join('\n', ImportFile.Lines(file))
            : "";
    }

    /// <summary>Why a guest cannot be imported yet; null if Proxmox HA does not manage it.</summary>
    public string? Obstacle(ResourceId id) => _config.Guests.GetValueOrDefault(id) is { State: not ListedState.Ignored }
        ? $"{id} is still managed by Proxmox HA (ha/resources.cfg), so both managers would start it after a failure. "
            + $"Run 'ha-manager set {id} --state ignored', shut the guest down, and repeat the import, "
            + $"which includes its group and rules. Once it runs under AkkaHa, run 'ha-manager remove {id}'."
        : null;

    public HaSettings Of(ResourceId id)
    {
        // A rule can name a guest that has no entry of its own any more.
        var guest = _config.Guests.GetValueOrDefault(id)
            ?? HaParser.Parse(texts with { Resources = $"{id}" }, new(HasRules: false)).Guests[id];
        return new HaSettings
        {
            Group = guest.Group is { } group ? _config.Groups[group] : null,
            Failback = guest.Failback,
            MaxRestart = guest.MaxRestart,
            MaxRelocate = guest.MaxRelocate,
            IsExemptFromBalancing = guest.IsExemptFromBalancing == true,
            Rules = [.. _config.Rules.Values.Where(rule => rule.Resources.Contains(id))],
        };
    }
}
