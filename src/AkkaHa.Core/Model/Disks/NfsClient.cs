namespace AkkaHa.Core.Model.Disks;

/// <summary>How an NFSv4 server knows a node, and so to whom it attributes that node's locks.</summary>
/// <param name="Storage">The storage that is mounted.</param>
/// <param name="Server">The server's IP address and port.</param>
/// <param name="MinorVersion">1 or 2.</param>
/// <param name="Owner">The client's owner string (RFC 8881, section 2.4).</param>
internal sealed record NfsClient(string Storage, string Server, int MinorVersion, string Owner)
    : StorageIdentity(Storage);
