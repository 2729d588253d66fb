using AkkaHa.Core.Model;

namespace AkkaHa.Core.Log;

/// <summary>One entry of the state log.</summary>
/// <remarks>
/// An entry always keeps the epoch that wrote it, so (index, epoch) identifies it and all entries before it. A new
/// leader claims an adopted tail by appending a no-op. A command's token therefore consists of the entry's index and
/// the acting CRM's epoch, not the entry's epoch.
/// </remarks>
/// <param name="Index">Its position, counted from 0 (genesis) without gaps.</param>
/// <param name="Epoch">The epoch that wrote it.</param>
/// <param name="Command">Its command.</param>
internal sealed record LogEntry(long Index, Epoch Epoch, LogCommand Command)
{
    internal Token Token => new(Epoch, Index);

    /// <summary>A one-line description: <c>5@3.pve1.a SetPlacement</c>.</summary>
    public string Describe() => FormattableString.Invariant($"{Index}@{Epoch} {Command.Describe()}");
}
