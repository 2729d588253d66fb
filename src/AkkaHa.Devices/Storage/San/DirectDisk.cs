using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;
using Microsoft.Win32.SafeHandles;

namespace AkkaHa.Devices.Storage.San;

/// <summary>A block device of this host.</summary>
internal sealed class DirectDisk(string path) : IDiskBlocks
{
    private sealed record Writer(SafeFileHandle File, FileNumbers? Numbers);

    private Writer? _writer;

    public string Path => path;

    public void Read(long offset, Span<byte> buffer)
    {
        using var file = SharedFile.OpenDirect(path, LibC.OReadOnly);
        if (RandomAccess.Read(file, buffer, offset) != buffer.Length)
            throw new IOException($"{path} is too small");
    }

    public void Write(long offset, ReadOnlySpan<byte> bytes)
    {
        // The device stays open, because udev probes it again whenever a writer closes it.
        var (writer, numbers) = (Interlocked.Exchange(ref _writer, null), FileNumbers.Of(path));
        try
        {
            if (writer is null || writer.Numbers != numbers)
            {
                writer?.File.Dispose();
                writer = new Writer(SharedFile.OpenDirect(path, LibC.OReadWrite | LibC.OSync), numbers);
            }

            using var buffer = new AlignedBuffer(bytes.Length);
            bytes.CopyTo(buffer.Bytes);
            RandomAccess.Write(writer.File, buffer.Bytes, offset);
            (_writer, writer) = (writer, null);
        }
        finally
        {
            writer?.File.Dispose();
        }
    }

    public void Close() => Interlocked.Exchange(ref _writer, null)?.File.Dispose();
}
