namespace AkkaHa.Api;

/// <summary>Refuses a request with an HTTP status code. The caller is shown the reason.</summary>
internal sealed class RefusedException(int status, string reason) : Exception(reason)
{
    public int Status => status;

    /// <summary>How long the caller must wait before the next attempt; null if it need not.</summary>
    public TimeSpan? RetryAfter { get; init; }
}
