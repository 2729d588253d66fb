using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Hypervisors.ByHand;

/// <summary>By what a copy of a guest is recognized, whoever started it and under whatever name.</summary>
/// <param name="Id">The resource.</param>
/// <param name="Uuid">Its identity.</param>
/// <param name="Disks">The files and devices that it writes, as its definition names them.</param>
public sealed record GuestTraits(ResourceId Id, Guid Uuid, IReadOnlyList<string> Disks)
{
    /// <summary>Other paths of those disks on this node.</summary>
    public IReadOnlyList<string> Aliases { get; init; } = [];
}

/// <summary>Finds copies of guests that it did not start, once it knows how guests are recognized.</summary>
public interface ICopyFinder
{
    /// <summary>Tells what all resources are recognized by; replaces what was told before.</summary>
    void Know(IEnumerable<GuestTraits> guests);

    /// <summary>Whether it was told of any.</summary>
    bool KnowsGuests => false;

    /// <summary>Kills a process that was listed as the <see cref="RunningGuest.SecondCopy"/> of a guest.</summary>
    void EndSecondCopy(int processId)
    {
    }
}
