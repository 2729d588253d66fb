using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;

namespace AkkaHa.Core.Decisions.Placement;

/// <summary>Why a node is not known to have a guest's newest data.</summary>
internal abstract record DataMismatch
{
    /// <summary>Whether the node has only not finished its comparison.</summary>
    public bool IsPending => this is MarksUnread or MarksUnconfirmed or DisksUnchecked;

    public abstract string Text { get; }

    internal sealed record MarksUnread(string Storage, string Error) : DataMismatch
    {
        public override string Text => $"it has not yet read what the other nodes wrote to storage {Storage}"
            + (Error == "" ? "" : $" ({Error})");
    }

    internal sealed record MarksUnconfirmed(string Storage, NodeName Other) : DataMismatch
    {
        public override string Text => $"{Other} has not yet confirmed that it has the same storage {Storage}";
    }

    internal sealed record WritesMissing(string Storage, NodeName Writer) : DataMismatch
    {
        public override string Text =>
            $"its storage {Storage} lacks what {Writer} last wrote there, so it may be an old copy (check the mount)";
    }

    internal sealed record StorageSplit(string Storage, NodeName Other) : DataMismatch
    {
        public override string Text =>
            $"it and {Other} have different copies of storage {Storage} (mount the same one on both)";
    }

    internal sealed record DisksUnchecked : DataMismatch
    {
        public override string Text => "it has not yet compared the guest's disks with those of its last run";
    }

    internal sealed record DiskDiffers(DiskFingerprint Found, DiskFingerprint? Expected) : DataMismatch
    {
        public override string Text => $"its {Found.Name} is {Found.Describe()}, but the guest's is "
            + (Expected?.Describe() ?? "the file on the shared storage");
    }
}
