using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions;

public sealed class InstallerTests
{
    private readonly Cluster _cluster = new(3);
    private readonly AutoProtection _protection = new();

    private readonly FoundGuest _guest =
        new("web", Cluster.Definition(100) with { Name = "web", Driver = new(DriverDefinition.Proxmox) })
        {
            HasId = true,
        };

    public InstallerTests() => _cluster.Give(new SetOptions(AutoProtect: true));

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 0)]
    public void Only_an_installation_that_never_ends_becomes_a_problem(bool isInstaller, int problems)
    {
        var exempt = _guest with { Exemption = "It is exempt.", IsInstaller = isInstaller };
        Assert.Equal(0, Scan(exempt, hours: 0) + Scan(exempt, hours: 1));
        Assert.Empty(_protection.Problems);
        Assert.Equal("vm:100 (web)", Assert.Single(_protection.Skipped).Name);

        Assert.Equal(0, Scan(exempt, hours: 2));

        Assert.Equal(problems, _protection.Problems.Count(problem => problem.Subject == "vm:100"));
    }

    [Fact]
    public void An_installed_guest_is_protected_after_the_usual_time()
    {
        var installer = _guest with { Exemption = "It boots from a CD.", IsInstaller = true };
        Scan(installer, hours: 0);
        Scan(installer, hours: 3);

        Assert.Equal(0, Scan(_guest, hours: 4));
        Assert.Empty(_protection.Problems);
        Assert.Equal(1, Scan(_guest, hours: 5));
    }

    private int Scan(FoundGuest guest, int hours) => _protection
        .Scanned(_cluster.State, new([new(Cluster.Node(1), guest)], [], []), TimeSpan.FromHours(hours)).Count;
}
