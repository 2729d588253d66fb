namespace AkkaHa.Devices.Host.Migration;

/// <summary>
/// What a source needs to verify one <see cref="MigrationIdentity"/>, and to be admitted by it, as PEM.
/// </summary>
internal sealed record MigrationTicket(string ServerName, string Authority, string Certificate, string Key)
{
    public const string AuthorityFile = "ca-cert.pem";
    public const char Separator = '|';

    /// <summary>The source's files, by the names that QEMU expects.</summary>
    public Dictionary<string, string> Files => new()
    {
        [AuthorityFile] = Authority,
        ["client-cert.pem"] = Certificate,
        ["client-key.pem"] = Key,
    };

    /// <summary>Reads what <see cref="Encode"/> wrote; null for any other text.</summary>
    public static MigrationTicket? Decode(string? text) =>
        text?.Split(Separator) is [var name, var authority, var certificate, var key]
            ? new(name, authority, certificate, key)
            : null;

    public string Encode() => string.Join(Separator, ServerName, Authority, Certificate, Key);

    public override string ToString() => ServerName;
}
