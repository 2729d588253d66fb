using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Node.State;
using AkkaHa.TestSupport;

namespace AkkaHa.Cli.Tests.Commands.Host;

public sealed class StateRestoreTests : IDisposable
{
    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [InlineData(false, "restore again without '--disarm false'")]
    [InlineData(true, "then 'akkaha arm'")]
    [Trait("Tier", "System")]
    public async Task A_restore_disarms_by_default_and_names_the_guests_that_will_start(bool disarms, string advice)
    {
        var result = await RestoreAsync(disarms ? [] : ["--disarm", "false"]);

        var restored = await StateStore.Verify(StateStore.JournalIn(Path.Combine(_scratch.Folder, "data")), new NodeName("pve1"));
        Assert.Equal(disarms, restored.Replica.Disarms);
        Assert.Contains(restored.State.Resources.Values.First(resource => resource.IsWanted).Id.ToString(), result.Output, StringComparison.Ordinal);
        Assert.Contains(advice, result.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_without_a_journal_is_not_restored_if_its_settings_lack_the_voters_of_its_last_lease()
    {
        var grantor = new LeaseGrantor(Guid.NewGuid(), [new NodeName("pve1"), new NodeName("pve2"), new NodeName("pve3")]);
        new LeaseFile(Path.Combine(_scratch.Folder, "run")).Write(HostFacts.ReadBootId(HostFacts.KernelBootIdFile), TimeSpan.FromSeconds(1), grantor: grantor);

        var result = await RestoreAsync([]);

        Assert.Equal(1, result.ExitCode);
        Assert.Contains("pve2 and pve3 had a vote", result.Error, StringComparison.Ordinal);
        Assert.False(File.Exists(StateStore.JournalIn(Path.Combine(_scratch.Folder, "data"))));
    }

    private Task<Akkaha.Result> RestoreAsync(string[] options)
    {
        _scratch.File("node.conf", $$"""
            akkaha {
              node = pve1
              data-directory = {{_scratch.Folder}}/data
              hypervisor.run-directory = {{_scratch.Folder}}/run
              api.socket = {{_scratch.Folder}}/api.sock
              nodes { pve1 { address = "127.0.0.1:{{Ports.Free()}}" } }
            }
            """);
        var backup = Path.Combine(AppContext.BaseDirectory, "released", "48c1a5b.db");
        return Akkaha.Run(_scratch.Folder, ["state", "restore", backup, "--config", "node.conf", "--all-newer-are-lost", .. options]);
    }
}
