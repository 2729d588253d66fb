namespace AkkaHa.Api;

/// <summary>Refuses a request with an HTTP status code. The caller is shown the reason.</summary>
internal sealed class RefusedException(int status, string reason) : Exception(reason)
{
    public int Status => status;
}
