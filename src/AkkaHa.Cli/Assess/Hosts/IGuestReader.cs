using AkkaHa.Core.Model;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Storage.Fingerprints;

namespace AkkaHa.Cli.Assess.Hosts;

/// <summary>The parts of a driver that only read. They run on the assessed host.</summary>
internal interface IGuestReader : IDriverReports
{
    string Driver { get; }

    IDiskSources? Sources => null;

    /// <summary>The guests of which only a start could tell, each with the suspicion.</summary>
    IReadOnlyDictionary<ResourceId, string> Untried => new Dictionary<ResourceId, string>();

    /// <summary>The guests that run here, without their data, and the shared storages.</summary>
    /// <exception cref="IOException">The hypervisor does not answer.</exception>
    Task<(List<SurveyedGuest> Guests, List<SharedStorage> Storages)> FindAsync(List<string> problems);

    /// <summary>The guests that this host could not start, each with the reason.</summary>
    Task<IReadOnlyDictionary<ResourceId, string>> CheckAsync(List<ResourceDefinition> guests);

    /// <summary>The process of a guest that runs on this host.</summary>
    int? ProcessOf(ResourceDefinition guest);
}
