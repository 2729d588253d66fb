using AkkaHa.Node.Hocon;

namespace AkkaHa.Node.Tests.Hocon;

public sealed class ConversionTests
{
    [Theory]
    [InlineData("10s", 10_000)]
    [InlineData("500ms", 500)]
    [InlineData("500", 500)]
    [InlineData(" 2 minutes ", 120_000)]
    [InlineData("0.5s", 500)]
    [InlineData("1.5 hours", 5_400_000)]
    [InlineData("1d", 86_400_000)]
    [InlineData("2000us", 2)]
    [InlineData("3000000 nanos", 3)]
    public void A_duration_has_a_unit_or_counts_milliseconds(string text, long milliseconds)
    {
        Assert.True(Conversions.TryDuration(text, out var value));
        Assert.Equal(TimeSpan.FromMilliseconds(milliseconds), value);
    }

    [Theory]
    [InlineData("soon")]
    [InlineData("infinite")]
    [InlineData("10 S")]
    [InlineData("s")]
    [InlineData("-1s")]
    [InlineData("1e300d")]
    [InlineData("99999999999d")]
    [InlineData("")]
    public void An_invalid_duration_is_refused(string text) => Assert.False(Conversions.TryDuration(text, out _));

    [Theory]
    [InlineData("512", 512)]
    [InlineData("512b", 512)]
    [InlineData("128kB", 128_000)]
    [InlineData("128K", 131_072)]
    [InlineData("4MiB", 4_194_304)]
    [InlineData("4 megabytes", 4_000_000)]
    [InlineData("0.5G", 536_870_912)]
    [InlineData("1TiB", 1_099_511_627_776)]
    public void A_size_has_a_unit_or_counts_bytes(string text, long bytes)
    {
        Assert.True(Conversions.TryByteSize(text, out var value));
        Assert.Equal(bytes, value);
    }

    [Theory]
    [InlineData("big")]
    [InlineData("-1")]
    [InlineData("1 furlong")]
    [InlineData("100E")]
    public void An_invalid_size_is_refused(string text) => Assert.False(Conversions.TryByteSize(text, out _));

    [Theory]
    [InlineData("1e3", 1000)]
    [InlineData("30.0", 30)]
    [InlineData("0x10", 16)]
    [InlineData("-5", -5)]
    [InlineData("2147483648", null)]
    [InlineData("1.5", null)]
    [InlineData("five", null)]
    public void An_integer_may_use_any_equivalent_notation(string text, int? number) =>
        Assert.Equal(number, Conversions.TryInt(text, out var value) ? value : null);

    [Theory]
    [InlineData("on", true)]
    [InlineData("yes", true)]
    [InlineData("true", true)]
    [InlineData("off", false)]
    [InlineData("True", null)]
    [InlineData("1", null)]
    public void A_boolean_has_six_spellings(string text, bool? isOn) =>
        Assert.Equal(isOn, Conversions.TryBoolean(text, out var value) ? value : null);
}
