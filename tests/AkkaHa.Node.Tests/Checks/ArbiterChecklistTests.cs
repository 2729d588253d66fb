using AkkaHa.Devices.Processes;
using AkkaHa.Node.Checks;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Tests.Checks;

public sealed class ArbiterChecklistTests : IDisposable
{
    private readonly string _file = Path.GetTempFileName();

    public void Dispose() => File.Delete(_file);

    [Fact]
    public async Task The_checklists_of_an_arbiter_leave_out_what_only_a_host_has()
    {
        await File.WriteAllTextAsync(_file, """
            akkaha { node = nas, data-directory = /nonexistent }
            akkaha.nodes { pve1.address = "127.0.0.1:4400", nas { address = "127.0.0.2:4400", role = arbiter } }
            """);
        var time = TimeProvider.System;

        var (minimum, production) =
            await new Checklist(SettingsReader.ReadFile(_file), new ToolRunner(time), time).RunAsync(null, null, null);

        var names = string.Join(", ", minimum.Concat(production).Select(point => point.Name));
        Assert.Contains("three votes", names, StringComparison.Ordinal);
        Assert.DoesNotMatch("storage|Watchdog|virtualization|UPS", names);
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("akkaha.alerts.command = [/bin/true]", false)]
    public async Task A_missing_alert_channel_is_an_open_point(string channel, bool isOpen)
    {
        await File.WriteAllTextAsync(_file, $$"""
            akkaha { node = nas, data-directory = /nonexistent }
            akkaha.nodes { pve1.address = "127.0.0.1:4400", nas { address = "127.0.0.2:4400", role = arbiter } }
            {{channel}}
            """);
        var time = TimeProvider.System;

        var (minimum, production) =
            await new Checklist(SettingsReader.ReadFile(_file), new ToolRunner(time), time).RunAsync(null, null, null);

        var found = minimum.Concat(production).Single(point => point.Name == "Alert channel");
        Assert.Equal(isOpen, found.Problem is not null);
    }
}
