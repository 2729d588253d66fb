using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Inventory;

/// <summary>The host's processes, whoever started them: a <see cref="CopyScanner"/>, or its simulation.</summary>
internal interface IProcessTable
{
    int Cpus { get; }

    GuestMatcher Matcher { get; }

    void Register(IEnumerable<GuestTraits> guests);

    IReadOnlyList<GuestCopy> Scan(bool isFresh = false);

    IReadOnlyList<DiskWriter> Writers(OpenFileTable files, out IReadOnlyList<GuestCopy> copies);

    IEnumerable<DiskWriter> OtherWriters(IEnumerable<GuestTraits> guests);

    IEnumerable<FoundGuest> FindForeign(IReadOnlySet<Guid> described);

    IEnumerable<ForeignGuest> MeasureForeign(IEnumerable<GuestTraits> managed, IReadOnlyList<RunningGuest> listed);

    bool TakeNeedOfAliases();

    bool WasOomKilled(int pid);

    void Kill(int pid);
}
