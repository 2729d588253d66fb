using AkkaHa.Core.Model.Guests;

namespace AkkaHa.Devices.Host.Hypervisors;

/// <summary>A driver whose platform has a history that its users read.</summary>
internal interface IPlatformHistory
{
    /// <summary>Queues an entry, with a link to the web <paramref name="page"/> if there is one.</summary>
    void Add(Intervention done, string? page);
}
