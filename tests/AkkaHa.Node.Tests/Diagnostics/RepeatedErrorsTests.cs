using AkkaHa.Node.Diagnostics;
using AkkaHa.TestSupport;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace AkkaHa.Node.Tests.Diagnostics;

public sealed class RepeatedErrorsTests
{
    private readonly ManualTime _time = new();
    private readonly RecentLog _recent = new();
    private readonly ILogger _log;

    public RepeatedErrorsTests() =>
        _log = _recent.Beside(NullLoggerFactory.Instance, _time).CreateLogger("test");

    private List<string> Lines => [.. _recent.Lines.Select(line => line.Split(": ", 2)[1])];

    [Fact]
    public void A_repeated_error_is_logged_once_and_then_counted()
    {
        for (var n = 0; n < 1000; n++)
            _log.Warn("the disk fails");
        Assert.Equal(["the disk fails"], Lines);

        _time.Advance(TimeSpan.FromMinutes(1));

        Assert.Equal(["the disk fails", "999 more like this within 1 min: the disk fails"], Lines);
    }

    [Fact]
    public void An_error_that_returns_after_a_pause_is_logged_again()
    {
        _log.Warn("the disk fails");
        _time.Advance(TimeSpan.FromMinutes(1));
        _log.Warn("the disk fails");

        Assert.Equal(["the disk fails", "the disk fails"], Lines);
    }

    [Fact]
    public void Errors_of_different_guests_are_all_logged_but_one_with_a_counter_is_bounded()
    {
        _log.Warn("vm:100 has crashed");
        _log.Warn("vm:101 has crashed");
        Assert.Equal(2, Lines.Count);

        for (var n = 0; n < 900; n++)
            _log.Warn($"message {n} was dropped");

        Assert.Equal(2 + 100, Lines.Count);
    }
}
