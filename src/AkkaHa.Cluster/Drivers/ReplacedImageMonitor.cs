using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Inventory;

namespace AkkaHa.Cluster.Drivers;

/// <summary>Keeps checking that the paths of this node's running guests lead to the files that they use.</summary>
internal sealed class ReplacedImageMonitor(
    DriverContext node, ReplacedImages images, Func<ImmutableList<ResourceRecord>> committed)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    public IEnumerable<Problem> Problems => images.Found.Select(found => ProblemOf(found.Guest, found.Image));

    public async Task RunAsync(CancellationToken stop)
    {
        images.NextDisks = id => DefinitionOf(id) is { } guest ? DiskUse.WrittenFiles(guest).Select(d => d.Path) : [];
        while (true)
        {
            await Task.Delay(Interval, node.Time, stop).ConfigureAwait(false);

            // A shortage of file descriptors must not end the checks.
            await images.CheckAllAsync().WaitAsync(stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private ResourceDefinition? DefinitionOf(ResourceId id) => committed().Find(guest => guest.Id == id)?.Definition;

    private Problem ProblemOf(ResourceId id, ReplacedImage image)
    {
        var title = DefinitionOf(id) is { } guest ? GuestTitles.Of(guest) : $"{id}";
        var text = $"{title}: {image.Path} no longer names the file that it uses on {node.Self}, which is now "
            + $"{image.File.Path}. A restart or a move would lose its data, so it stays there. Put that file back, or "
            + "save it before the guest stops";
        return new(ProblemKinds.DiskReplaced, $"{id}", text)
        {
            Node = node.Self,
            Remedy = new(
                $"exec 3< {image.File.Link}",
                $"on {node.Self}: hold the file open. Then stop the guest, and copy /dev/fd/3 in that shell"),
        };
    }
}
