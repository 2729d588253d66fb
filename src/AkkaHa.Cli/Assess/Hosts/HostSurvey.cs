using System.Text.Json.Serialization;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Devices.Storage;

namespace AkkaHa.Cli.Assess.Hosts;

/// <summary>The first request to a host.</summary>
/// <param name="Shared">Directories that all hosts share, although their file system's type does not show it.</param>
internal sealed record SurveyRequest(string[] Shared);

/// <summary>What a host says about itself.</summary>
/// <param name="Name">Its host name.</param>
/// <param name="Kind">The kind of its manager.</param>
/// <param name="Texts">What that manager has read there.</param>
internal sealed record HostSurvey(string Name, string Kind, Dictionary<string, string> Texts)
{
    /// <summary>The memory that guests can have.</summary>
    public int MemoryMib { get; init; }

    /// <summary>The identity of <c>/dev/watchdog</c>; null if it has none.</summary>
    public string? Watchdog { get; init; }

    /// <summary>For each of its addresses, and for its name, the NICs that carry it.</summary>
    public Dictionary<string, List<string>> Nics { get; init; } = [];

    /// <summary>Its running guests.</summary>
    public List<SurveyedGuest> Guests { get; init; } = [];

    public List<SharedStorage> Storages { get; init; } = [];

    /// <summary>What it could not read, or has found wrong with itself.</summary>
    public List<string> Problems { get; init; } = [];

    /// <summary>Why its hypervisor does not answer; null if it does.</summary>
    public string? Outage { get; init; }
}

internal sealed record SharedStorage(string Name, StorageType Type, string Path)
{
    [JsonIgnore]
    public StorageDefinition Definition => new(Name, Type, Path, IsShared: true);
}

/// <summary>A running guest, and the data that it has on its host.</summary>
internal sealed record SurveyedGuest(ResourceDefinition Definition, GuestDisks Disks, List<DiskStamp> Stamps)
{
    /// <summary>Why no other host can run it as it is; null if one may.</summary>
    public string? Tie { get; init; }

    /// <summary>
    /// Whether what ties it is a device or a directory. A manager that checks nothing starts it with whatever the
    /// target has under that name.
    /// </summary>
    public bool MayStartAnyway { get; init; }
}

/// <summary>The second request to a host: could it start these guests?</summary>
internal sealed record CheckRequest(string Name, List<SurveyedGuest> Guests, List<SharedStorage> Storages);

/// <summary>The answer, with the report that a daemon would send. Guests are keyed by their ids.</summary>
/// <param name="Report">The results of the daemon's checks.</param>
/// <param name="Stamps">What it finds under the names of each guest's disks.</param>
/// <param name="Untried">The guests of which only a start could tell, each with the suspicion.</param>
internal sealed record HostChecks(
    NodeReport Report, Dictionary<string, List<DiskStamp>> Stamps, Dictionary<string, string> Untried);
