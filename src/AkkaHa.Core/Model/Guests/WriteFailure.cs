namespace AkkaHa.Core.Model.Guests;

/// <summary>
/// What a guest's own I/O counters show. A storage probe says nothing about the files that it holds open.
/// </summary>
internal enum WriteFailure
{
    None,

    /// <summary>A write has failed, and no later one is known to have succeeded.</summary>
    Seen,

    /// <summary>
    /// A disk that once worked has failed requests, and completed no write, from one poll to the next.
    /// </summary>
    Persistent,
}
