using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Starts;

/// <summary>
/// Lets only one of the guests that have the same disk run. A platform attaches a disk without asking, so a followed
/// definition may name another guest's. Only names are compared here: the members' searches find the aliases.
/// </summary>
internal sealed class BorrowedDisks(ClusterState state)
{
    private ILookup<string, Claim> Claims => field ??=
        (state.Resources.Values.Any(IsFollowed) ? state.Resources.Values.SelectMany(ClaimsOf) : [])
        .ToLookup(claim => claim.Use.Identity.Key, StringComparer.Ordinal);

    /// <summary>The guests that may have one of its disks open, or that wait for it too and come first.</summary>
    public IEnumerable<StartBlocker> BeforeStart(ResourceRecord guest) =>
        from pair in Rivals(ClaimsOf(guest))
        where pair.Theirs.MayBeOpen || (pair.Theirs.IsWaiting && pair.Theirs.Rank.CompareTo(pair.Mine.Rank) < 0)
        select BlockerOf(pair);

    /// <summary>What forbids a start with the platform's tools; null if nothing does.</summary>
    /// <param name="guest">The guest.</param>
    /// <param name="unlisted">The disks of that start which its definition may not have yet.</param>
    public StartBlocker? BeforePermit(ResourceRecord guest, IEnumerable<string> unlisted)
    {
        var added = unlisted.SelectMany(path => DiskUse.Of(new DiskDefinition("", path)));
        return Rivals(ClaimsOf(guest).Concat(added.Select(use => new Claim(guest, use))))
            .Where(pair => pair.Theirs.MayBeOpen).Select(BlockerOf).FirstOrDefault();
    }

    /// <summary>What would keep a running guest from starting again after a failure; null if nothing would.</summary>
    public StartBlocker? BeforeFailover(ResourceRecord guest) =>
        Rivals(ClaimsOf(guest)).Where(pair => pair.Theirs.MayBeOpen).Select(BlockerOf).FirstOrDefault();

    private static bool IsFollowed(ResourceRecord guest) => guest.Definition.Driver is { IsFollowed: true };

    private static IEnumerable<Claim> ClaimsOf(ResourceRecord guest) =>
        DiskUse.Of(guest.Recognized).Where(use => use.Identity.IsKnown).Select(use => new Claim(guest, use));

    private static StartBlocker BlockerOf((Claim Mine, Claim Theirs) pair) =>
        new(BlockerKind.BorrowedDisk, pair.Mine.Guest.Id, pair.Theirs.Guest.Owner?.Node)
        {
            Detail = $"its disk {pair.Mine.Use.Disk.Path} is also attached to "
                + GuestTitles.Of(pair.Theirs.Guest.Definition),
        };

    private IEnumerable<(Claim Mine, Claim Theirs)> Rivals(IEnumerable<Claim> claims) => Claims.Count == 0 ? [] :
        from mine in claims
        from theirs in Claims[mine.Use.Identity.Key]
        where theirs.Guest.Id != mine.Guest.Id && (IsFollowed(mine.Guest) || IsFollowed(theirs.Guest))
            && (mine.IsWritten || theirs.IsWritten) && mine.Use.Identity.ClashesWith(theirs.Use.Identity)
        select (mine, theirs);

    private sealed record Claim(ResourceRecord Guest, DiskUse Use)
    {
        public bool IsWritten => !Use.Disk.IsTemporary && DeviceOptions.Value(Use.Disk.Options, "readonly") != "on";

        public bool MayBeOpen =>
            !Guest.MayRun.IsEmpty && !(IsPending && Guest is { Owner: not null, Actual: not ActualState.Starting });

        public bool IsWaiting => Guest is { IsWanted: true, Actual: ActualState.Recovery };

        /// <summary>The guest that went down with the disk comes back first.</summary>
        public (bool, bool, ResourceId) Rank => (IsPending, Guest.IsNewlyWanted, Guest.Id);

        private bool IsPending => Guest.Definition.Driver?.PendingDisks.Split('\n').Contains(Use.Disk.Path) == true;
    }
}
