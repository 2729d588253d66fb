using System.Collections.Immutable;
using System.Globalization;
using System.Runtime.CompilerServices;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Tests.Decisions.Failures;

/// <summary>How pve1 switches pve2, which runs nothing, as <see cref="TranscriptFile"/>s. README.md beside them lists the commands.</summary>
public sealed class PowerOperationTests
{
    private static readonly string Folder = Path.Combine(Path.GetDirectoryName(ThisFile())!, "power");

    private PowerOperation _pursuit = Order([]);
    private ImmutableHashSet<string> _refused = [];
    private TimeSpan _now = TimeSpan.FromSeconds(100);

    public static TheoryData<string> Files() => TranscriptFile.In(Folder);

    [Theory]
    [MemberData(nameof(Files))]
    public void The_power_is_switched_as_the_transcript_says(string file) => TranscriptFile.Check(Path.Combine(Folder, file), Run);

    [Theory]
    [InlineData(true, "it is off.")]
    [InlineData(false, null)]
    public void Only_devices_that_read_power_confirm_a_switch(bool readsPower, string? result)
    {
        var (busy, _) = Order(["off", "bmc"]).Proceed(_now, TimeSpan.MaxValue, _ => null);
        Assert.Equal(result, busy.Switched([(true, readsPower, "it is off.")]).Proceed(_now, TimeSpan.MaxValue, _ => null).Next.Result);
    }

    private IEnumerable<string> Run(string[] words)
    {
        switch (words[0])
        {
            case "order":
                _pursuit = Order(words[1..]);
                return [];
            case "refuse":
                _refused = [.. words[1..]];
                return [];
            case "wait":
                _now += TimeSpan.FromSeconds(double.Parse(words[1], CultureInfo.InvariantCulture));
                return [];
            case "proceed":
                return Proceed(until: TimeSpan.MaxValue);
            case "no-authority":
                return Proceed(until: _now - TimeSpan.FromSeconds(1));
            case "done" or "failed":
                _pursuit = _pursuit.Switched(words[0] == "done", string.Join(' ', words[1..]) + ".");
                return [];
            default:
                throw new FormatException($"'{words[0]}' is no command of a transcript.");
        }
    }

    private IEnumerable<string> Proceed(TimeSpan until)
    {
        (_pursuit, var use) = _pursuit.Proceed(_now, until, device => _refused.Contains(device) ? $"{device} is not believed." : null);
        return [.. use.Select(device => $"-> {device}"), .. _pursuit.Result is { } result ? [$"ENDED: {result}"] : Array.Empty<string>()];
    }

    private static PowerOperation Order(string[] words) => new(
        new NodeName("pve1"), new PowerTask(new NodeName("pve2"), new PowerRequest(words is ["on", ..], 7, Open: true)),
        [.. words.Skip(1).Select(level => level.Split('+').ToImmutableList())], TimeSpan.FromSeconds(1));

    private static string ThisFile([CallerFilePath] string path = "") => path;
}
