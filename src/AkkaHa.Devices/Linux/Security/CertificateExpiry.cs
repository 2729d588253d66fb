using System.Globalization;
using System.Security.Cryptography.X509Certificates;

namespace AkkaHa.Devices.Linux.Security;

/// <summary>
/// Warns of a certificate's expiry 30 days, 7 days and 1 day before, and daily afterwards. The text changes only at
/// those times, so a caller that reports each distinct text once follows this schedule.
/// </summary>
internal static class CertificateExpiry
{
    private static readonly int[] _daysBefore = [1, 7, 30];

    /// <summary>A warning about a certificate's validity; null if its expiry is far away.</summary>
    /// <param name="subject">The subject, such as <c>The certificate of pve1 (/etc/akkaha/pve1.p12)</c>.</param>
    /// <param name="begin">The start of its validity.</param>
    /// <param name="end">Its expiry.</param>
    /// <param name="now">The time now.</param>
    /// <param name="remedy">A sentence that says what to do.</param>
    public static string? Warning(string subject, DateTimeOffset begin, DateTimeOffset end, DateTimeOffset now, string remedy)
    {
        if (now < begin)
            return FormattableString.Invariant(
                $"{subject} is not valid before {begin.UtcDateTime:yyyy-MM-dd HH:mm} UTC. Check this host's clock.");
        var left = end - now;
        if (left <= TimeSpan.Zero)
            return string.Create(
                CultureInfo.InvariantCulture,
                $"{subject} expired on {end.UtcDateTime:yyyy-MM-dd HH:mm} UTC, {Days((int)-left.TotalDays)} ago. "
                + $"{remedy}");
        return _daysBefore.Where(days => left.TotalDays <= days).Select(days => (int?)days).FirstOrDefault() is { } within
            ? FormattableString.Invariant(
                $"{subject} expires on {end.UtcDateTime:yyyy-MM-dd HH:mm} UTC, in less than {Days(within)}. {remedy}")
            : null;
    }

    internal static string? Warning(string subject, X509Certificate2 certificate, DateTimeOffset now, string remedy) =>
        Warning(subject, certificate.NotBefore, certificate.NotAfter, now, remedy);

    private static string Days(int days) => days == 1 ? "1 day" : FormattableString.Invariant($"{days} days");
}
