using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Tests.Settings;

public sealed class SettingsWarningsTests : IDisposable
{
    private const string Good = """
        akkaha {
          node = pve1
          data-directory = /var/lib/akkaha
          nodes {
            pve1 { address = "10.0.0.1:4400" }
            pve2 { address = "10.0.0.2:4400" }
          }
        }
        """ + "\n";

    private readonly string _folder = Directory.CreateTempSubdirectory("akkaha-doubts").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void An_unambiguous_file_raises_no_warning() => Assert.Empty(Read(Good));

    [Theory]
    [InlineData(
        "akkaha.host.guest-memory = 2048",
        "node.conf:9:28: akkaha.host.guest-memory is 2048, which has no unit and is read as bytes (write "
        + "2048MiB, 2048GiB or 2048B).")]
    [InlineData(
        "akkaha.timing.stop-timeout = 1800",
        "akkaha.timing.stop-timeout is 1800, which has no unit and is read as milliseconds (write 1800ms or 1800s).")]
    [InlineData(
        "akkaha.data-directory = data",
        "akkaha.data-directory is data, which depends on the daemon's working directory")]
    [InlineData(
        "akkaha.nodes.pve2.address = \"0.0.0.0:4400\"",
        "akkaha.nodes.pve2.address is 0.0.0.0, so other nodes cannot reach pve2")]
    [InlineData("include \"fats.conf\"", "fats.conf does not exist; correct the name")]
    [InlineData(
        "fencing { storm-limit = 2 }",
        "node.conf:9:9: fencing is outside the akkaha section and is ignored; did you mean akkaha.fencing?")]
    public void An_unlikely_value_raises_a_warning_and_is_still_used(string line, string doubt) =>
        Assert.Contains(Read(Good + line), d => d.Contains(doubt, StringComparison.Ordinal));

    [Fact]
    public void A_duplicate_node_name_raises_a_warning() =>
        Assert.Contains(
            "node.conf:6:22: akkaha.nodes.pve1.address is '10.0.0.2:4400' here and '10.0.0.1:4400' in line 5: "
            + "is the name pve1 used twice?",
            Assert.Single(Read(Good.Replace("pve2", "pve1", StringComparison.Ordinal))), StringComparison.Ordinal);

    [Fact]
    public void A_duplicate_node_name_is_suggested_when_a_node_is_missing() =>
        Assert.Contains("is the name pve1 used twice?", Assert.Throws<SettingsException>(
            () => Read($"{Good.Replace("pve2", "pve1", StringComparison.Ordinal)}akkaha.fencing.nodes.pve2 = []")).Message, StringComparison.Ordinal);

    [Fact]
    public void A_file_may_extend_a_node_later_and_override_its_includes()
    {
        File.WriteAllText(Path.Combine(_folder, "site.conf"), Good);

        Assert.Empty(Read("""
            include "site.conf"
            akkaha.nodes { pve1 { address = "10.0.0.7:4400" }, pve1.after-fence = on }
            """));
    }

    [Fact]
    public void A_zero_duration_needs_no_unit() => Assert.Empty(Read($"{Good}akkaha.network.cluster.stable-for = 0"));

    private IEnumerable<string> Read(string text)
    {
        var path = Path.Combine(_folder, "node.conf");
        File.WriteAllText(path, text);
        return SettingsReader.ReadFile(path).Doubts;
    }
}
