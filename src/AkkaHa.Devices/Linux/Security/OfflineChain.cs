using System.Security.Cryptography.X509Certificates;

namespace AkkaHa.Devices.Linux.Security;

/// <summary>
/// Certificate chains that are built without the network. By default .NET downloads a missing issuer from a URL in the
/// certificate, so a peer that is not authenticated yet could have this host request any address, and wait for it.
/// </summary>
internal static class OfflineChain
{
    public static X509ChainPolicy Policy() =>
        new() { RevocationMode = X509RevocationMode.NoCheck, DisableCertificateDownloads = true };
}
