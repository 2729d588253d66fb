using System.Net;

namespace AkkaHa.Client;

/// <summary>
/// A node refused a request. The outcome may be incomplete: a change that timed out can still take effect.
/// </summary>
/// <param name="status">
/// The HTTP status: 400 if invalid, 401 or 403 if unauthorized, 409 for a state conflict, 504 for a timeout.
/// </param>
/// <param name="reason">The reason, as a sentence.</param>
public sealed class AkkaHaException(HttpStatusCode status, string reason) : Exception(reason)
{
    /// <summary>The HTTP status code.</summary>
    public HttpStatusCode Status => status;
}
