using System.Text;
using AkkaHa.Core.Node;

namespace AkkaHa.Devices.Fencing.Sbd;

/// <summary>The content of a node's mailbox on a disk.</summary>
/// <param name="Command">The command.</param>
/// <param name="Sender">The node that wrote it.</param>
internal sealed record SbdMessage(SbdCommand Command, string Sender)
{
    /// <summary>Reads a sector.</summary>
    public static SbdMessage Parse(ReadOnlySpan<byte> sector) => new((SbdCommand)sector[0], SbdText.Read(sector[1..]));

    /// <summary>Encodes the message as a sector.</summary>
    public byte[] ToSector(int size)
    {
        var sector = new byte[size];
        sector[0] = (byte)Command;
        SbdText.Write(sector.AsSpan(1), Sender);
        return sector;
    }
}

/// <summary>An allocated slot on a disk. Node names are compared case-insensitively.</summary>
internal sealed record SbdSlot(int Index, string Node, SbdMessage Message);

/// <summary>SBD's string fields: at most 63 bytes and a terminating zero.</summary>
internal static class SbdText
{
    private const int Length = 64;

    public static string Read(ReadOnlySpan<byte> bytes)
    {
        var text = bytes[..Length];
        var end = text.IndexOf((byte)0);
        return Encoding.ASCII.GetString(end < 0 ? text : text[..end]);
    }

    public static void Write(Span<byte> bytes, string text) =>
        Encoding.ASCII.GetBytes(text.AsSpan(0, Math.Min(text.Length, Length - 1)), bytes);
}
