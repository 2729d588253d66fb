using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Storages;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Tests.Decisions.Storages;

public sealed class DiskInspectionTests
{
    [Fact]
    public void A_continued_inspection_covers_only_new_disks_and_keeps_what_it_has_found()
    {
        var (own, added) = (Disk("/vm/own.raw"), Disk("/vm/link.raw"));
        var file = new DiskIdentity("inode 7", []);
        DiskSights Seen(DiskUse use) => new(DiskSights.None.Real.Add(use.Identity.Place!, [file]));
        var bound = ImmutableDictionary<string, string>.Empty.Add("/vm/own.raw", "it is local");

        var first = new DiskInspection(new("pve1")).With([own], Seen(own) with { Bindings = bound });
        var second = first.With([added], Seen(added));

        Assert.Equal([added], first.Lacks([own, added]));
        Assert.Empty(second.Lacks([own, added]));
        Assert.Equal([file, file], [.. second.Found.Behind(own), .. second.Found.Behind(added)]);
        Assert.Equal(bound, second.Found.Bindings);
    }

    private static DiskUse Disk(string path) => DiskUse.Of(new DiskDefinition("lab", path)).Single();
}
