using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Devices.Linux.Host;

namespace AkkaHa.Devices.Tests.Linux.Host;

public sealed class ClockSourceTests : IDisposable
{
    private static readonly NodeName Node = new("pve1");

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("acpi_pm")]
    [InlineData("hpet")]
    public void A_change_to_a_counter_that_wraps_in_a_stall_is_a_problem(string name)
    {
        var clock = new ClockSource(_folder["current"]);
        Assert.Empty(clock.ProblemsOf(Node));
        _folder.Write("current", "tsc\n");
        Assert.Empty(clock.ProblemsOf(Node));

        _folder.Write("current", $"{name}\n");

        var problem = Assert.Single(clock.ProblemsOf(Node));
        Assert.Equal(ProblemKinds.ClockSource, problem.Kind);
        Assert.Contains(name, problem.Text, StringComparison.Ordinal);
    }
}
