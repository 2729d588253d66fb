namespace AkkaHa.Core.State.Credentials;

/// <summary>A bearer token for the HTTP API. Only its hash is stored.</summary>
/// <param name="Name">Identifies it in lists and events.</param>
/// <param name="Role"><c>viewer</c>, <c>operator</c> or <c>admin</c>.</param>
/// <param name="Hash">SHA-256 of the token, in hexadecimal.</param>
/// <param name="CreatedAt">When it was created.</param>
/// <param name="Expires">When it ends.</param>
internal sealed record ApiToken(string Name, string Role, string Hash, DateTimeOffset CreatedAt, DateTimeOffset Expires)
{
    public string CreatedBy { get; init; } = "";

    public DateTimeOffset? RevokedAt { get; init; }

    public bool IsValid(DateTimeOffset now) => RevokedAt is null && now < Expires;
}
