using AkkaHa.Devices.Linux.Security;

namespace AkkaHa.Devices.Tests.Linux.Security;

public sealed class CertificateExpiryTests
{
    private static readonly DateTimeOffset _end = new(2027, 3, 1, 12, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData(31, null)]
    [InlineData(29.9, "in less than 30 days")]
    [InlineData(7.1, "in less than 30 days")]
    [InlineData(6.9, "in less than 7 days")]
    [InlineData(0.9, "in less than 1 day")]
    [InlineData(-0.1, "0 days ago")]
    [InlineData(-3.5, "3 days ago")]
    [InlineData(400, "is not valid before 2026-03-01 12:00 UTC.")]
    public void Expiry_is_reported_30_days_7_days_and_1_day_ahead_and_daily_afterwards(double daysBefore, string? told)
    {
        var warning = CertificateExpiry.Warning("It", _end.AddYears(-1), _end, _end.AddDays(-daysBefore), "Replace it.");

        if (told is null)
            Assert.Null(warning);
        else
            Assert.Contains(told, warning, StringComparison.Ordinal);
    }
}
