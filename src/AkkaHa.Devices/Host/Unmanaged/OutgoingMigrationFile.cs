using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Host.Unmanaged;

/// <summary>
/// Persists a node's <see cref="Departures"/> for the next daemon of the same boot: one line per guest, such as
/// <c>vm:101 ByHand</c>.
/// </summary>
internal static class OutgoingMigrationFile
{
    /// <summary>Loads the previous daemon's entries, and saves every later change.</summary>
    public static Departures Open(string runDirectory, (string Folder, TimeProvider Time)? copy = null)
    {
        var file = new BootFile("departures", runDirectory, copy);
        var guests = ImmutableSortedDictionary.CreateBuilder<ResourceId, Leaving>();
        foreach (var line in file.InheritedPath is { } left ? CheckedFile.ReadLines(left) ?? [] : [])
        {
            if (line.Split(' ') is [var name, var text] && ResourceId.TryParse(name, out var id))
                guests[id] = Enum.TryParse<Leaving>(text, out var leaving) ? leaving : Leaving.ByHand;
        }

        return new Departures(guests.ToImmutable(), next => Save(file, next));
    }

    private static void Save(BootFile file, ImmutableSortedDictionary<ResourceId, Leaving> guests)
    {
        // Never empty, because an empty file marks a failed write. After one, this daemon still has the entries in
        // memory, and the next one reads the copy.
        BestEffort.Try(
            () => file.Write(string.Join('\n', guests.Select(guest => $"{guest.Key} {guest.Value}")) + "\n"));
    }
}
