using AkkaHa.Core.Model;
using AkkaHa.Node.State;
using AkkaHa.TestSupport;

namespace AkkaHa.Cli.Tests;

public sealed class StateRestoreTests : IDisposable
{
    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [InlineData(false, "restore again with --disarm")]
    [InlineData(true, "then 'akkaha arm'")]
    public async Task A_restore_names_the_guests_that_will_start_and_how_to_hold_them_back(bool disarms, string advice)
    {
        _scratch.File("node.conf", $$"""
            akkaha {
              node = pve1
              data-directory = {{_scratch.Folder}}/data
              api.socket = {{_scratch.Folder}}/api.sock
              nodes { pve1 { address = "127.0.0.1:{{Ports.Free()}}" } }
            }
            """);
        var backup = Path.Combine(AppContext.BaseDirectory, "released", "48c1a5b.db");

        var result = await Akkaha.Run(_scratch.Folder, ["state", "restore", backup, "--config", "node.conf", "--all-newer-are-lost", .. disarms ? ["--disarm"] : Array.Empty<string>()]);

        var restored = await StateStore.Verify(StateStore.JournalIn(Path.Combine(_scratch.Folder, "data")), new NodeName("pve1"));
        Assert.Equal(disarms, restored.Replica.Disarms);
        Assert.Contains(restored.State.Resources.Values.First(resource => resource.IsWanted).Id.ToString(), result.Output, StringComparison.Ordinal);
        Assert.Contains(advice, result.Output, StringComparison.Ordinal);
    }
}
