using System.IO.Pipes;
using System.Runtime.InteropServices;
using System.Text;

namespace AkkaHa.Devices.Linux.Processes;

/// <summary>Collects a child's output. Beyond the limit it keeps the beginning and the end.</summary>
internal sealed class PipeCapture(PipeStream pipe, int limitBytes)
{
    private const nuint BytesAvailableRequest = 0x541B; // FIONREAD

    private readonly List<byte> _kept = [];
    private long _total;

    public bool IsWhole => _total <= limitBytes;

    public string Text => IsWhole
        ? Decode(0, _kept.Count)
        : FormattableString.Invariant(
            $"{Decode(0, Half)}\n[{_total - (2 * Half)} bytes omitted]\n{Decode(_kept.Count - Half, Half)}");

    private int Half => limitBytes / 2;

    /// <summary>Reads to the end of the pipe or, once stopped, all that was written until then.</summary>
    public async Task ReadAsync(CancellationToken stop)
    {
        var buffer = new byte[4096];
        try
        {
            while (await pipe.ReadAsync(buffer, stop).ConfigureAwait(false) is > 0 and var count)
                Keep(buffer.AsSpan(0, count));
        }
        catch (OperationCanceledException)
        {
            // This process may have been stalled for the whole wait, with the child's output still in the pipe.
            var rest = new byte[BytesAvailable()];
            await pipe.ReadExactlyAsync(rest, CancellationToken.None).ConfigureAwait(false);
            Keep(rest);
        }
    }

    private void Keep(ReadOnlySpan<byte> bytes)
    {
        _total += bytes.Length;
        _kept.AddRange(bytes);
        if (_kept.Count > 2L * limitBytes)
            _kept.RemoveRange(Half, _kept.Count - (2 * Half));
    }

    private string Decode(int start, int count) =>
        Encoding.UTF8.GetString(CollectionsMarshal.AsSpan(_kept).Slice(start, count));

    private unsafe int BytesAvailable()
    {
        int count;
        return LibC.Ioctl((int)pipe.SafePipeHandle.DangerousGetHandle(), BytesAvailableRequest, &count) == 0
            ? count
            : throw new IOException($"Cannot read a tool's output: {LibC.Describe(Marshal.GetLastPInvokeError())}");
    }
}
