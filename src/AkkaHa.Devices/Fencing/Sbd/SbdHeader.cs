using System.Buffers.Binary;

namespace AkkaHa.Devices.Fencing.Sbd;

/// <summary>The first sector of an SBD disk (version 2.1, as the <c>sbd</c> tool writes it).</summary>
internal sealed record SbdHeader(Guid Uuid, int SectorSize)
{
    public const int Slots = 255;

    private const byte Version = 2;

    /// <summary>The watchdog timeout of every node that watches this disk.</summary>
    public TimeSpan Watchdog { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The delay between claiming a free slot and checking whether another node claimed it too.</summary>
    public TimeSpan Allocate { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>The interval at which a node polls its mailbox.</summary>
    public TimeSpan Loop { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The time after which a healthy node has obeyed a message, and a hung node's watchdog has fired.
    /// </summary>
    public TimeSpan MessageWait { get; init; } = TimeSpan.FromSeconds(10);

    private static ReadOnlySpan<byte> Magic => "SBD_SBD_"u8;

    /// <exception cref="FormatException">The sector is not a header of this version.</exception>
    public static SbdHeader Parse(ReadOnlySpan<byte> sector)
    {
        if (!sector[..8].SequenceEqual(Magic))
            throw new FormatException("no SBD header; initialise it with 'sbd -d DISK create'");
        if (sector[8] != Version || sector[9] != Slots)
            throw new FormatException(FormattableString.Invariant(
                $"an SBD header of version {sector[8]} with {sector[9]} slots; version {Version} with {Slots} is expected"));
        var seconds = new int[5];
        for (var i = 0; i < seconds.Length; i++)
            seconds[i] = BinaryPrimitives.ReadInt32BigEndian(sector[(12 + (4 * i))..]);
        return new SbdHeader(new Guid(sector.Slice(33, 16), bigEndian: true), seconds[0])
        {
            Watchdog = TimeSpan.FromSeconds(seconds[1]),
            Allocate = TimeSpan.FromSeconds(seconds[2]),
            Loop = TimeSpan.FromSeconds(seconds[3]),
            MessageWait = TimeSpan.FromSeconds(seconds[4]),
        };
    }
}
