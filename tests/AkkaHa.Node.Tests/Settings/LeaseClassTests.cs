using Akka.Actor;
using Akka.Configuration;
using Akka.Coordination;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Tests.Settings;

public sealed class LeaseClassTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("akkaha-lease").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("shared-disk")]
    [InlineData("Akka.Coordination.Stores.Disk.SharedDiskLease, Akka.Coordination")]
    public async Task The_lease_for_lease_majority_is_found_by_its_short_name_and_its_original_class_name(string name)
    {
        File.WriteAllText(Path.Combine(_folder, "akkaha-leases"), "");
        var file = Path.Combine(_folder, "node.conf");
        File.WriteAllText(file, $$"""
            akkaha {
              node = pve1, data-directory = "{{_folder}}"
              nodes { pve1 { address = "127.0.0.1:4400" } }
              quorum { resolver = lease-majority, lease-class = "{{name}}", lease { directory = "{{_folder}}", heartbeat-timeout = 60s } }
            }
            """);
        var config = ConfigurationFactory.ParseString("akka { actor.provider = local, loglevel = OFF, stdout-loglevel = OFF }")
            .WithFallback(AkkaConfiguration.Of(SettingsReader.ReadFile(file)));
        using var system = ActorSystem.Create("lease", config);

        var lease = LeaseProvider.Get(system).GetLease("sbr", "akkaha.lease", "pve1");

        Assert.True(await lease.Acquire());
        Assert.Equal(TimeSpan.FromMinutes(1), lease.Settings.TimeoutSettings.HeartbeatTimeout);
        Assert.True(await lease.Release());
        await system.Terminate();
    }
}
