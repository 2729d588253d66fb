using AkkaHa.Core.State.Credentials;
using AkkaHa.Devices.Linux.Security;

namespace AkkaHa.Cluster.Credentials;

/// <summary>A node's credentials and their files. The files are accessed outside the calling actor.</summary>
internal interface ICredentialHost
{
    AccessList List { get; }

    /// <summary>Stores the list's current book for the next daemon.</summary>
    Task SaveAsync();

    /// <summary>What to record about the node's certificate; null if it cannot be read.</summary>
    Task<RecordCertificate?> ReadOwnAsync();
}

/// <summary>Published on the event stream after the node has installed a certificate.</summary>
internal sealed record CertificateInstalled;
