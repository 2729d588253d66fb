using System.Runtime.InteropServices;

namespace AkkaHa.Devices.Linux.Processes;

/// <summary>Memory for direct I/O.</summary>
internal sealed unsafe class AlignedBuffer(int size) : IDisposable
{
    private const int Alignment = 4096;

    private readonly void* _start = NativeMemory.AlignedAlloc((nuint)size, Alignment);

    public Span<byte> Bytes => new(_start, size);

    public void Dispose() => NativeMemory.AlignedFree(_start);
}
