using System.Collections.Immutable;
using System.Globalization;
using System.Net;

namespace AkkaHa.Core.Model.Guests;

/// <summary>A port, a device or memory of the host that a running guest keeps from other guests.</summary>
/// <param name="Name">Identifies it in the state log and in reports, so a spelling must never change.</param>
/// <param name="Amount">How much of the node's supply it takes; 0 if there is just one, which it takes whole.</param>
/// <param name="Address">The address of a port; empty for all addresses.</param>
internal sealed record Claim(string Name, long Amount = 0, string Address = "")
{
    /// <summary>Ordinary memory. It is counted as a claim on a host that has reserved huge pages.</summary>
    public const string SmallPages = "MiB of memory outside of huge pages";

    private const string HugePagesOf = "huge pages of ";

    public bool IsCounted => Amount > 0;

    public bool IsOfHugePages => Name.StartsWith(HugePagesOf, StringComparison.Ordinal);

    public static Claim Port(int number, string? address) => new(
        Invariant($"TCP port {number}"),
        Address: address is null || (IPAddress.TryParse(address, out var ip) && IsAny(ip)) ? "" : address);

    /// <summary>libvirt gives a port to one VNC or SPICE display, whatever address that listens on.</summary>
    public static Claim Display(int port) => new(Invariant($"display port {port}"));

    /// <param name="address">Such as <c>0000:03:00.0</c>. The domain may be left out.</param>
    public static Claim Pci(string address) =>
        new($"PCI device {(address.Count(':'.Equals) == 1 ? "0000:" : "")}{address.ToLowerInvariant()}");

    /// <param name="model">Vendor and product, such as <c>046d:c52b</c>.</param>
    public static Claim Usb(string model) => new($"USB device {model.ToLowerInvariant()}");

    public static Claim Interface(string name) => new($"interface {name}");

    public static Claim Socket(string path) => new($"socket {path}");

    public static Claim Device(string path) => new($"device {path}");

    public static Claim Vsock(string cid) => new($"vsock address {cid}");

    public static Claim HugePages(long sizeKib, long count) => new(Invariant($"{HugePagesOf}{sizeKib} KiB"), count);

    /// <summary>A serial or parallel line; null for a path that many can share, such as <c>/dev/null</c>.</summary>
    public static Claim? Line(string? path) => path is not null
        && ((string[])["/dev/ttyS", "/dev/ttyUSB", "/dev/ttyACM", "/dev/serial/", "/dev/parport", "/dev/usb/lp"])
            .Any(prefix => path.StartsWith(prefix, StringComparison.Ordinal))
        ? Device(path)
        : null;

    public bool Excludes(Claim other) => !IsCounted && Name == other.Name
        && (Address == other.Address || Address.Length == 0 || other.Address.Length == 0);

    private static bool IsAny(IPAddress address) => address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any);

    private static string Invariant(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}

/// <summary>A guest's claims, compared by value.</summary>
internal sealed record ClaimSet(ImmutableArray<Claim> All)
{
    public static ClaimSet None { get; } = new([]);

    /// <summary>The claims of a guest, whatever its driver.</summary>
    public static ClaimSet Of(ResourceDefinition guest) => guest.Hardware.ExtraArguments is { IsEmpty: false } arguments
        ? QemuClaims.Of(arguments)
        : guest.Driver?.Claims ?? None;

    /// <summary>Adds up the counted claims of one name, and drops repetitions of the others.</summary>
    public static ClaimSet Of(IEnumerable<Claim?> claims) => new(
    [
        .. from claim in claims.OfType<Claim>()
           group claim by claim with { Amount = 0 } into same
           select same.Key with { Amount = same.Sum(each => each.Amount) },
    ]);

    public bool Equals(ClaimSet? other) => other is not null && All.SequenceEqual(other.All);

    /// <inheritdoc />
    public override int GetHashCode() => All.Length;
}
