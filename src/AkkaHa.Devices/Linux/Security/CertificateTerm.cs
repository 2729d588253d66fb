using System.Globalization;
using System.Security.Cryptography.X509Certificates;

namespace AkkaHa.Devices.Security;

/// <summary>
/// Tells people in time that a certificate ends: 30 days, 7 days and 1 day before, and every day afterwards. The sentence stays the same in between, so that whoever
/// tells each sentence once tells as often.
/// </summary>
internal static class CertificateTerm
{
    private static readonly int[] _daysBefore = [1, 7, 30];

    /// <summary>A sentence about the end of a certificate; null while that is far away.</summary>
    /// <param name="whose">What it is called: <c>The certificate of pve1 (/etc/akkaha/pve1.p12)</c>.</param>
    /// <param name="begin">From when it is valid.</param>
    /// <param name="end">Until when it is valid.</param>
    /// <param name="now">The time now.</param>
    /// <param name="remedy">A sentence that says what to do.</param>
    public static string? Warning(string whose, DateTimeOffset begin, DateTimeOffset end, DateTimeOffset now, string remedy)
    {
        if (now < begin)
            return FormattableString.Invariant(
                $"{whose} is not valid before {begin.UtcDateTime:yyyy-MM-dd HH:mm} UTC. Check this host's clock.");
        var left = end - now;
        if (left <= TimeSpan.Zero)
            return string.Create(
                CultureInfo.InvariantCulture,
                $"{whose} expired on {end.UtcDateTime:yyyy-MM-dd HH:mm} UTC, {Days((int)-left.TotalDays)} ago. "
                + $"{remedy}");
        return _daysBefore.Where(days => left.TotalDays <= days).Select(days => (int?)days).FirstOrDefault() is { } within
            ? FormattableString.Invariant(
                $"{whose} expires on {end.UtcDateTime:yyyy-MM-dd HH:mm} UTC, in less than {Days(within)}. {remedy}")
            : null;
    }

    internal static string? Warning(string whose, X509Certificate2 certificate, DateTimeOffset now, string remedy) =>
        Warning(whose, certificate.NotBefore, certificate.NotAfter, now, remedy);

    private static string Days(int days) => days == 1 ? "1 day" : FormattableString.Invariant($"{days} days");
}
