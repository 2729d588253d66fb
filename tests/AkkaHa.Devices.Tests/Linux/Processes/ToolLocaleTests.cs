using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Tests.Linux.Processes;

public sealed class ToolLocaleTests
{
    [Fact]
    [Requires("localedef", "/usr/share/i18n/locales/de_DE", "/usr/share/locale/de/LC_MESSAGES/libc.mo")]
    public async Task A_tool_on_a_German_host_reports_in_English_and_keeps_the_character_set()
    {
        using var folder = new TempFolder();
        await Real.RunAsync("localedef", "-i", "de_DE", "-f", "UTF-8", folder["de_DE.UTF-8"]);
        Task<ToolResult> RunAsync(Dictionary<string, string> variables) => Real.Tools.RunAsync(new(
            "env",
            ["-i", $"LOCPATH={folder.Path}", .. variables.Select(each => $"{each.Key}={each.Value}"),
                "sh", "-c", "locale charmap; dd if=/no/such"],
            Real.Patience));

        foreach (var name in new[] { "LANG", "LC_ALL" })
        {
            Dictionary<string, string> variables = new() { [name] = "de_DE.UTF-8", ["LANGUAGE"] = "de" };
            Assert.DoesNotContain("No such file", (await RunAsync(variables)).Error, StringComparison.Ordinal);

            ToolLocale.Apply(variables);

            var result = await RunAsync(variables);
            Assert.Contains("No such file", result.Error, StringComparison.Ordinal);
            Assert.Equal("UTF-8\n", result.Output);
        }

        Assert.Equal("C\n", (await Real.RunAsync("printenv", "LC_MESSAGES")).Output);
    }
}
