namespace AkkaHa.Core.State.Credentials;

/// <summary>Adds an API token. The token itself never leaves the program that has generated it.</summary>
internal sealed record CreateToken(string Name, string Role, string Hash, TimeSpan Lifetime) : CredentialCommand
{
    private const int MaxTokens = 1000;
    private const int MaxNameLength = 64;
    private const int HashLength = 64;

    private static readonly TimeSpan MaxLifetime = TimeSpan.FromDays(3650);
    private static readonly TimeSpan ListedAfterEnd = TimeSpan.FromDays(30);

    /// <summary>The CRM's time.</summary>
    public DateTimeOffset At { get; init; }

    public string By { get; init; } = "";

    public override string Describe() => $"create the token {Name} with the role {Role}, valid until {At + Lifetime:u}";

    public override string? InputError() =>
        Name.Length is 0 or > MaxNameLength || !char.IsAsciiLetterOrDigit(Name[0])
        || !Name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.')
            ? "Invalid token name: expected a letter or digit, then up to 63 letters, digits, '-', '_' or '.'."
        : Role is not ("viewer" or "operator" or "admin")
            ? $"Invalid role '{Role}': expected viewer, operator or admin."
        : Lifetime <= TimeSpan.Zero || Lifetime > MaxLifetime ? "A token lasts longer than 0 s, and up to 3650 days."
        : Hash.Length != HashLength || !Hash.All(char.IsAsciiHexDigit) ? "The token's hash is not SHA-256."
        : null;

    public override string? Refusal(ClusterState state) =>
        state.Credentials.Tokens.Exists(token => token.Name == Name && token.IsValid(At))
            ? $"The token {Name} exists already. Choose another name, or run: akkaha api token revoke {Name}"
        : state.Credentials.Tokens.Count(token => token.IsValid(At)) >= MaxTokens
            ? "There are too many tokens. Revoke those that are not used: akkaha api token list"
        : null;

    protected override CredentialBook Change(CredentialBook book)
    {
        var ended = book.Tokens.Where(token => !token.IsValid(At)).Reverse();
        var listed = ended
            .Where(token => token.Name != Name && At - (token.RevokedAt ?? token.Expires) < ListedAfterEnd)
            .Take(MaxTokens).ToHashSet();
        return book with
        {
            Tokens = book.Tokens.FindAll(token => token.IsValid(At) || listed.Contains(token))
                .Add(new(Name, Role, Hash, At, At + Lifetime) { CreatedBy = By }),
        };
    }
}

internal sealed record RevokeToken(string Name) : CredentialCommand
{
    /// <summary>The CRM's time.</summary>
    public DateTimeOffset At { get; init; }

    public override string Describe() => $"revoke the token {Name}";

    public override string? Refusal(ClusterState state) => state.Credentials.Tokens.Exists(t => t.Name == Name)
        ? null
        : "There is no token of that name. See: akkaha api token list";

    protected override CredentialBook Change(CredentialBook book) => book with
    {
        Tokens = book.Tokens.ConvertAll(t => t.Name == Name ? t with { RevokedAt = t.RevokedAt ?? At } : t),
    };
}
