using System.Globalization;

namespace AkkaHa.Devices.Linux.Network;

/// <summary>A line of the kernel's tables <c>net/tcp</c> and <c>net/tcp6</c>.</summary>
/// <param name="Local">The local endpoint in hexadecimal: the address in 32-bit words, a colon, the port.</param>
/// <param name="Remote">The remote endpoint.</param>
/// <param name="State">The number of its state, as in the kernel's tcp_states.h.</param>
/// <param name="Unsent">The unacknowledged bytes. A FIN counts as one.</param>
/// <param name="Inode">The inode by which processes have it open; 0 if none has.</param>
internal sealed record TcpSocket(string Local, string Remote, uint State, uint Unsent, long Inode)
{
    public static IReadOnlyList<string> Tables { get; } = ["tcp", "tcp6"];

    public int LocalPort => (int)Number(Local.AsSpan()[^4..]);

    public int RemotePort => (int)Number(Remote.AsSpan()[^4..]);

    public bool Listens => State == 0x0A;

    /// <summary>Whether it is in FIN-WAIT-1, LAST-ACK or CLOSING: closed locally, with an unacknowledged FIN.</summary>
    public bool IsClosing => State is 0x04 or 0x09 or 0x0B;

    public static IEnumerable<TcpSocket> Read(IEnumerable<string> lines) =>
        from line in lines.Skip(1)
        let fields = line.Split(' ', StringSplitOptions.RemoveEmptyEntries)
        where fields.Length > 9
        select new TcpSocket(
            fields[1], fields[2], Number(fields[3]), Number(fields[4].AsSpan(0, 8)),
            long.Parse(fields[9], CultureInfo.InvariantCulture));

    /// <summary>Parses a hexadecimal field.</summary>
    public static uint Number(ReadOnlySpan<char> digits) =>
        uint.Parse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);
}
