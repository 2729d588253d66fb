using System.Security.Cryptography;
using System.Text;
using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Inventory;

/// <summary>What the copies of all drivers have in common.</summary>
internal static class RehearsalCopy
{
    public const string NamePrefix = "akkaha-rehearsal-";

    /// <summary>The size of an empty disk.</summary>
    public const long EmptyDiskBytes = 1L << 30;

    // Any other option could reach a real disk or network.
    private static readonly string[] HarmlessOptions = ["-cpu", "-smbios", "-acpitable", "-overcommit", "-rtc"];

    public static string NameOn(NodeName node) => NamePrefix + node.Value;

    /// <summary>The same for all copies of a node, because libvirt keeps an AppArmor profile for each UUID.</summary>
    public static Guid UuidOn(NodeName node) => new(SHA256.HashData(Encoding.UTF8.GetBytes(NameOn(node)))[..16]);

    public static bool IsOne(string guestName) => guestName.StartsWith(NamePrefix, StringComparison.Ordinal);

    /// <summary>The extra QEMU arguments that a copy may keep.</summary>
    public static List<string> Harmless(IReadOnlyList<string> arguments) =>
    [
        .. arguments.Zip(arguments.Skip(1)).Where(pair => HarmlessOptions.Contains(pair.First))
            .SelectMany(pair => new[] { pair.First, pair.Second }),
    ];
}
