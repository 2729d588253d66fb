using System.Text.RegularExpressions;

namespace AkkaHa.Devices.Drivers.Libvirt;

/// <summary>
/// How a <c>virsh</c> command names a domain. virsh tries its argument as the number of a running domain, then as a
/// UUID, and only then as a name, so a name may select another domain. The driver's own commands always use the UUID.
/// </summary>
internal static partial class DomainArgument
{
    /// <summary>For a command in a message: the name if virsh and a shell read it as one, or else the UUID.</summary>
    public static string ForOperator(string name, Guid uuid) =>
        PlainName().IsMatch(name) && !Guid.TryParse(name, out _) ? name : $"{uuid}";

    [GeneratedRegex(@"\A\p{L}[\w.-]*\z")]
    private static partial Regex PlainName();
}
