using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Host;

namespace AkkaHa.Devices.Hypervisors.ByHand;

/// <summary>Keeps a node's <see cref="Departures"/> for the next daemon of its boot: one line for each guest, such as <c>vm:101 ByHand</c>.</summary>
internal static class DepartureFile
{
    /// <summary>The departures that the daemon before has left, kept from now on.</summary>
    /// <param name="runDirectory">The run directory of the node's guests.</param>
    /// <param name="copy">A folder of this boot that service managers do not empty, and the clock.</param>
    /// <exception cref="IOException">They cannot be read.</exception>
    public static Departures Open(string runDirectory, (string Folder, TimeProvider Time)? copy = null)
    {
        var file = new BootFile("departures", runDirectory, copy);
        var guests = ImmutableSortedDictionary.CreateBuilder<ResourceId, Leaving>();
        foreach (var line in file.Left is { } left ? File.ReadAllLines(left) : [])
        {
            if (line.Split(' ') is [var name, var word] && ResourceId.TryParse(name, out var id))
                guests[id] = Enum.TryParse<Leaving>(word, out var leaving) ? leaving : Leaving.ByHand;
        }

        return new Departures(guests.ToImmutable(), next => Keep(file, next));
    }

    private static void Keep(BootFile file, ImmutableSortedDictionary<ResourceId, Leaving> guests)
    {
        try
        {
            // Never empty: that is a file which could not be written.
            file.Write(string.Join('\n', guests.Select(guest => $"{guest.Key} {guest.Value}")) + "\n");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // This daemon knows it all the same, and the next one reads the copy.
        }
    }
}
