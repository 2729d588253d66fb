using AkkaHa.Core.Model;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Node.Answers;

internal static class GuestLookup
{
    /// <summary>The guest with this name; null if there is none. Names are case-sensitive, as in libvirt.</summary>
    /// <exception cref="FormatException">Several guests have the name.</exception>
    public static ResourceId? Find(IEnumerable<ResourceStatus> guests, string name) =>
        guests.Where(guest => guest.Name == name).Select(guest => guest.Id).ToList() switch
        {
            [] => null,
            [var id] => id,
            var ids => throw new FormatException($"Several guests are named '{name}'. Use {string.Join(" or ", ids)}."),
        };
}
