using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace AkkaHa.Devices.Drivers.Qemu;

/// <summary>Connects a terminal to a guest's serial port.</summary>
internal static partial class SerialConsole
{
    private const byte Escape = 0x1D; // Ctrl+]

    // Larger than struct termios in any C library.
    private const int TerminalStateLength = 256;

    /// <summary>Attaches standard input and output. A terminal is put into raw mode meanwhile.</summary>
    /// <returns>True if the user detached, false if QEMU closed the console.</returns>
    public static async Task<bool> AttachAsync(Socket console, CancellationToken cancellationToken)
    {
        // System.Console would edit lines and change the terminal's mode by itself.
        using var input = new FileStream(new SafeFileHandle(0, ownsHandle: false), FileAccess.Read, bufferSize: 0);
        using var output = Console.OpenStandardOutput();
        var saved = new byte[TerminalStateLength];
        var isTerminal = GetState(0, saved) == 0;
        if (isTerminal)
        {
            byte[] raw = [.. saved];
            MakeRaw(raw);
            _ = SetState(0, 0, raw);
        }

        try
        {
            return await RelayAsync(console, input, output, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            if (isTerminal)
                _ = SetState(0, 0, saved);
        }
    }

    internal static async Task<bool> RelayAsync(Socket console, Stream input, Stream output, CancellationToken stop)
    {
        using var guest = new NetworkStream(console);
        var shown = guest.CopyToAsync(output, stop);
        var typed = SendAsync(input, guest, stop);
        return await Task.WhenAny(typed, shown).ConfigureAwait(false) == typed || stop.IsCancellationRequested;
    }

    private static async Task SendAsync(Stream input, NetworkStream guest, CancellationToken stop)
    {
        var keys = new byte[4096];
        while (await input.ReadAsync(keys, stop).ConfigureAwait(false) is > 0 and var count)
        {
            var escape = Array.IndexOf(keys, Escape, 0, count);
            await guest.WriteAsync(keys.AsMemory(0, escape < 0 ? count : escape), stop).ConfigureAwait(false);
            if (escape >= 0)
                return;
        }

        // QEMU discards unread input when its client disconnects, so the end of piped input must not end the session.
        await new TaskCompletionSource().Task.WaitAsync(stop).ConfigureAwait(false);
    }

    [LibraryImport("libc", EntryPoint = "tcgetattr")]
    private static partial int GetState(int descriptor, Span<byte> state);

    [LibraryImport("libc", EntryPoint = "tcsetattr")]
    private static partial int SetState(int descriptor, int when, ReadOnlySpan<byte> state);

    [LibraryImport("libc", EntryPoint = "cfmakeraw")]
    private static partial void MakeRaw(Span<byte> state);
}
