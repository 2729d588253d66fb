using System.Net;
using System.Security.Cryptography.X509Certificates;

namespace AkkaHa.Devices.Linux.Security;

/// <summary>The names and the role in a certificate.</summary>
internal static class CertificateNames
{
    private const string OrganizationalUnit = "2.5.4.11";
    private const string RolePrefix = "akkaha ";

    /// <summary>
    /// Whether it was issued to a node name, host name or address. <c>pve1.example.org</c> also matches <c>pve1</c>.
    /// </summary>
    public static bool Names(X509Certificate2 certificate, string who)
    {
        var subject = certificate.GetNameInfo(X509NameType.SimpleName, forIssuer: false);
        if (IsOf(subject, who) || IsOf(certificate.GetNameInfo(X509NameType.DnsName, forIssuer: false), who))
            return true;
        return Uri.CheckHostName(who) != UriHostNameType.Unknown
            && certificate.MatchesHostname(who, allowWildcards: true, allowCommonName: true);
    }

    /// <summary>The distinguished name for a holder with a role. A null role means full access.</summary>
    public static X500DistinguishedName Subject(string name, string? role)
    {
        if (string.IsNullOrWhiteSpace(name))
            throw new FormatException("The certificate's name is empty. Give a name, such as that of a node or a person.");
        var subject = new X500DistinguishedNameBuilder();
        if (role is not null)
            subject.AddOrganizationalUnitName(RolePrefix + role);
        subject.AddCommonName(name);
        return subject.Build();
    }

    /// <summary>The role that its holder is limited to; null where there is no limit.</summary>
    public static string? RoleOf(X509Certificate2 certificate) =>
        certificate.SubjectName.EnumerateRelativeDistinguishedNames()
            .Where(part => !part.HasMultipleElements && part.GetSingleElementType().Value == OrganizationalUnit)
            .Select(part => part.GetSingleElementValue())
            .FirstOrDefault(unit => unit?.StartsWith(RolePrefix, StringComparison.Ordinal) == true)?[RolePrefix.Length..];

    private static bool IsOf(string name, string who) =>
        name.Equals(who, StringComparison.OrdinalIgnoreCase)
        || (!IPAddress.TryParse(name, out _) && name.Split('.')[0].Equals(who, StringComparison.OrdinalIgnoreCase));
}
