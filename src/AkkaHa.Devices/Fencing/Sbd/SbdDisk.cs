using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Fencing.Sbd;

/// <summary>
/// One SBD disk, in the format of the <c>sbd</c> tool. Sector 0 is the header, followed by an owner sector and a
/// mailbox sector for each slot. Headers and messages are read back after writing.
/// </summary>
/// <remarks>
/// Methods throw <see cref="IOException"/> if I/O fails or the disk is not an SBD disk, and
/// <see cref="TimeoutException"/> if it does not answer.
/// </remarks>
internal sealed class SbdDisk(string path, TimeSpan ioTimeout, TimeProvider time)
{
    private readonly SectorFile _file = new(path, ioTimeout, time);

    public string Path => path;

    public async Task<SbdHeader> ReadHeaderAsync(CancellationToken cancellationToken = default)
    {
        var size = await _file.SectorSizeAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            var header = SbdHeader.Parse(await _file.ReadAsync(0, size, cancellationToken).ConfigureAwait(false));
            return header.SectorSize == size ? header
                : throw new FormatException(FormattableString.Invariant(
                    $"an SBD header for sectors of {header.SectorSize} bytes; it has sectors of {size}"));
        }
        catch (FormatException e)
        {
            throw new IOException($"{path} has {e.Message}.", e);
        }
    }

    public async Task<IReadOnlyList<SbdSlot>> ListAsync(CancellationToken cancellationToken = default)
    {
        var header = await ReadHeaderAsync(cancellationToken).ConfigureAwait(false);
        var size = header.SectorSize;
        var all = await _file.ReadAsync(size, 2 * SbdHeader.Slots * size, cancellationToken).ConfigureAwait(false);
        return [.. Enumerable.Range(0, SbdHeader.Slots)
            .Where(slot => all[2 * slot * size] != 0)
            .Select(slot => new SbdSlot(
                slot,
                SbdText.Read(all.AsSpan((2 * slot * size) + 1)),
                SbdMessage.Parse(all.AsSpan(((2 * slot) + 1) * size))))];
    }

    /// <summary>The node's slot; null if it has none.</summary>
    public async Task<SbdSlot?> FindAsync(string node, CancellationToken cancellationToken = default) =>
        (await ListAsync(cancellationToken).ConfigureAwait(false))
            .FirstOrDefault(slot => slot.Node.Equals(node, StringComparison.OrdinalIgnoreCase));

    /// <summary>One slot with its mailbox; null if it is not allocated.</summary>
    public async Task<SbdSlot?> ReadSlotAsync(int slot, CancellationToken cancellationToken = default)
    {
        var header = await ReadHeaderAsync(cancellationToken).ConfigureAwait(false);
        var size = header.SectorSize;
        var both = await _file.ReadAsync(SlotOffset(slot, size), 2 * size, cancellationToken).ConfigureAwait(false);
        return both[0] == 0 ? null : new SbdSlot(slot, SbdText.Read(both.AsSpan(1)), SbdMessage.Parse(both.AsSpan(size)));
    }

    /// <summary>The node's slot, which is allocated if necessary.</summary>
    /// <exception cref="IOException">The disk is full.</exception>
    public async Task<SbdSlot> AllocateAsync(string node, CancellationToken cancellationToken = default)
    {
        var header = await ReadHeaderAsync(cancellationToken).ConfigureAwait(false);
        while (true)
        {
            var slots = await ListAsync(cancellationToken).ConfigureAwait(false);
            if (slots.FirstOrDefault(slot => slot.Node.Equals(node, StringComparison.OrdinalIgnoreCase)) is { } own)
                return own;
            var taken = slots.Select(slot => slot.Index).ToHashSet();
            var free = Enumerable.Range(0, SbdHeader.Slots).Where(slot => !taken.Contains(slot)).Append(-1).First();
            if (free < 0)
                throw new IOException($"{path} has no free slot for {node}.");
            var sector = new byte[header.SectorSize];
            sector[0] = 1;
            SbdText.Write(sector.AsSpan(1), node);
            await _file.WriteAsync(MailboxOffset(free, header.SectorSize), new byte[header.SectorSize], cancellationToken)
                .ConfigureAwait(false);
            await _file.WriteAsync(SlotOffset(free, header.SectorSize), sector, cancellationToken).ConfigureAwait(false);
            // Another node may have claimed the same slot just now. The last writer keeps it, and the other retries.
            await Task.Delay(header.Allocate, time, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Writes a mailbox and reads it back. After a timeout, the message may still arrive.</summary>
    /// <exception cref="IOException">The data read back differs.</exception>
    public async Task SendAsync(int slot, SbdMessage message, CancellationToken cancellationToken = default)
    {
        var header = await ReadHeaderAsync(cancellationToken).ConfigureAwait(false);
        await WriteAndCompareAsync(
            MailboxOffset(slot, header.SectorSize), message.ToSector(header.SectorSize), cancellationToken)
            .ConfigureAwait(false);
    }

    private static long SlotOffset(int slot, int sectorSize) => (1 + (2 * slot)) * (long)sectorSize;

    private static long MailboxOffset(int slot, int sectorSize) => (2 + (2 * slot)) * (long)sectorSize;

    private async Task WriteAndCompareAsync(long offset, byte[] sector, CancellationToken cancellationToken)
    {
        await _file.WriteAsync(offset, sector, cancellationToken).ConfigureAwait(false);
        var found = await _file.ReadAsync(offset, sector.Length, cancellationToken).ConfigureAwait(false);
        if (!found.AsSpan().SequenceEqual(sector))
            throw new IOException(
                $"{path}: the data read back differs from the data written; "
                + "another node may have written at the same time.");
    }
}
