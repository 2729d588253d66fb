using System.Buffers.Binary;
using System.Text;

namespace AkkaHa.Devices.Security;

/// <summary>
/// Tells the other side of a connection why it is ended, in the place of the first message. It begins with a length that no message has: whoever does not know it
/// ends the connection as well.
/// </summary>
internal static class RefusalNote
{
    /// <summary>The length that no message has.</summary>
    public const uint Mark = uint.MaxValue;

    /// <summary>The most that a note may take after its mark.</summary>
    public const int MaxTextBytes = 4096;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    /// <summary>Sends the note, and waits a little until the other side has read it and ends the connection: what is closed with bytes unread loses what it sent last.</summary>
    public static async Task SendAsync(Stream to, string text, CancellationToken cancellation)
    {
        using var limited = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limited.CancelAfter(Patience);
        try
        {
            await to.WriteAsync(Bytes(text), limited.Token).ConfigureAwait(false);
            await to.FlushAsync(limited.Token).ConfigureAwait(false);
            var ignored = new byte[1024];
            while (await to.ReadAsync(ignored, limited.Token).ConfigureAwait(false) > 0)
            {
            }
        }
        catch (Exception e) when (e is IOException or OperationCanceledException or ObjectDisposedException)
        {
            // Nobody is there to be told.
        }
    }

    /// <summary>The text of a note, from what follows its mark and the length behind that.</summary>
    public static string Text(ReadOnlySpan<byte> text) => string.Concat(Encoding.UTF8.GetString(text).Where(c => !char.IsControl(c)));

    private static byte[] Bytes(string text)
    {
        var content = Encoding.UTF8.GetBytes(text.Length <= MaxTextBytes / 4 ? text : text[..(MaxTextBytes / 4)]);
        var note = new byte[2 * sizeof(uint) + content.Length];
        BinaryPrimitives.WriteUInt32LittleEndian(note, Mark);
        BinaryPrimitives.WriteInt32LittleEndian(note.AsSpan(sizeof(uint)), content.Length);
        content.CopyTo(note, 2 * sizeof(uint));
        return note;
    }
}
