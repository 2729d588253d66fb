using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using AkkaHa.Core.State.Credentials;

namespace AkkaHa.Devices.Linux.Security;

/// <summary>
/// Serial numbers that carry the time of issue. The start of a certificate's validity is backdated, so it cannot tell
/// a certificate from before a revocation from its replacement.
/// </summary>
internal static class CertificateSerial
{
    private const int RandomBytes = 10;
    private const int TimeBytes = 6;

    private static ReadOnlySpan<byte> Mark => "AHA"u8;

    public static byte[] New(DateTimeOffset now)
    {
        var time = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(time, now.ToUnixTimeMilliseconds());
        return [.. Mark, .. time[^TimeBytes..], .. RandomNumberGenerator.GetBytes(RandomBytes)];
    }

    public static CertificateFacts Facts(this X509Certificate2 certificate)
    {
        DateTimeOffset begin = certificate.NotBefore.ToUniversalTime(), end = certificate.NotAfter.ToUniversalTime();
        return new(
            certificate.GetNameInfo(X509NameType.SimpleName, forIssuer: false),
            CertificateFacts.NormalizeSerial(certificate.SerialNumber),
            MillisecondsIn(certificate.SerialNumberBytes.Span) is { } time && time <= end.ToUnixTimeMilliseconds()
                ? DateTimeOffset.FromUnixTimeMilliseconds(time)
                : begin,
            end);
    }

    private static long? MillisecondsIn(ReadOnlySpan<byte> serial) =>
        serial.Length == Mark.Length + TimeBytes + RandomBytes && serial.StartsWith(Mark)
            ? BinaryPrimitives.ReadInt64BigEndian([0, 0, .. serial.Slice(Mark.Length, TimeBytes)])
            : null;
}
