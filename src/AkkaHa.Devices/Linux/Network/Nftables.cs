using System.Runtime.InteropServices;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Linux.Network;

/// <summary>
/// A connection to nftables through its library. Unlike a call of <c>nft</c>, it can own a table, and needs no new
/// process on a busy host.
/// </summary>
internal sealed partial class Nftables : IDisposable
{
    private const string Library = "libnftables.so.1";
    private const int AddressFamilyNetlink = 16;
    private const int SocketRaw = 3;
    private const int NetlinkNetfilter = 12;

    private readonly nint _context;

    /// <summary>Connects.</summary>
    /// <param name="isDryRun">Whether the kernel only checks the commands.</param>
    /// <exception cref="IOException">The library or the kernel's support is missing.</exception>
    public Nftables(bool isDryRun = false)
    {
        if (!NativeLibrary.TryLoad(Library, out _))
            throw new IOException($"{Library} is missing: apt install nftables");
        // The library would end this process.
        var socket = LibC.Socket(AddressFamilyNetlink, SocketRaw | LibC.OCloseOnExec, NetlinkNetfilter);
        if (socket < 0)
            throw new IOException("the kernel does not support nftables");
        LibC.Close(socket);
        _context = New(0);
        _ = BufferOutput(_context);
        _ = BufferError(_context);
        SetDryRun(_context, isDryRun);
    }

    /// <summary>Runs commands as one transaction, and returns their output.</summary>
    /// <exception cref="IOException">They were refused.</exception>
    public string Run(string commands)
    {
        var result = RunCommands(_context, commands);
        var (output, error) = (Marshal.PtrToStringUTF8(Output(_context)), Marshal.PtrToStringUTF8(Error(_context)));
        return result == 0 ? output ?? "" : throw new IOException($"nftables refused a rule: {error?.Split('\n')[0]}");
    }

    public void Dispose() => Free(_context);

    [LibraryImport(Library, EntryPoint = "nft_ctx_new")]
    private static partial nint New(uint flags);

    [LibraryImport(Library, EntryPoint = "nft_ctx_free")]
    private static partial void Free(nint context);

    [LibraryImport(Library, EntryPoint = "nft_ctx_set_dry_run")]
    private static partial void SetDryRun(nint context, [MarshalAs(UnmanagedType.U1)] bool isDry);

    [LibraryImport(Library, EntryPoint = "nft_ctx_buffer_output")]
    private static partial int BufferOutput(nint context);

    [LibraryImport(Library, EntryPoint = "nft_ctx_buffer_error")]
    private static partial int BufferError(nint context);

    [LibraryImport(Library, EntryPoint = "nft_ctx_get_output_buffer")]
    private static partial nint Output(nint context);

    [LibraryImport(Library, EntryPoint = "nft_ctx_get_error_buffer")]
    private static partial nint Error(nint context);

    [LibraryImport(Library, EntryPoint = "nft_run_cmd_from_buffer", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int RunCommands(nint context, string commands);
}
