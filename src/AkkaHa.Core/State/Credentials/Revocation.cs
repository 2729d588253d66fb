namespace AkkaHa.Core.State.Credentials;

/// <summary>Revokes one certificate, or all that were issued to a name until <paramref name="At"/>.</summary>
/// <param name="Name">The holder's common name.</param>
/// <param name="Serial">The one certificate's serial number; empty for all.</param>
/// <param name="At">The time of the revocation.</param>
internal sealed record Revocation(string Name, string Serial, DateTimeOffset At)
{
    public bool Covers(CertificateFacts certificate) => Serial.Length == 0
        ? IsFor(certificate.Name) && certificate.IssuedAt <= At
        // Two authorities can use the same serial number. A node's name may stand for its qualified name.
        : certificate.Serial == Serial && (IsFor(certificate.Name) || IsFor(certificate.Name.Split('.')[0]));

    public bool IsFor(string name) => Name.Equals(name, StringComparison.OrdinalIgnoreCase);

    public bool HasSubjectOf(Revocation other) => IsFor(other.Name) && Serial == other.Serial;

    public string Describe() =>
        Serial.Length == 0 ? $"the certificates issued to {Name} until {At:u}" : $"the certificate {Serial} of {Name}";
}
