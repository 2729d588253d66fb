namespace AkkaHa.Devices.Storage.San;

/// <summary>Uncached, durable I/O on a disk. A call may hang, and fails with <see cref="IOException"/>.</summary>
internal interface IDiskBlocks
{
    string Path { get; }

    /// <summary>Fills the buffer, which must be aligned for direct I/O.</summary>
    void Read(long offset, Span<byte> buffer);

    void Write(long offset, ReadOnlySpan<byte> bytes);
}
