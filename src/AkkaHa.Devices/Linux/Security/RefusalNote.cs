using System.Buffers.Binary;
using System.Text;

namespace AkkaHa.Devices.Linux.Security;

/// <summary>
/// The reason for refusing a connection, sent instead of the first message. It starts with an invalid message length,
/// so a peer that does not know the format also closes the connection.
/// </summary>
internal static class RefusalNote
{
    /// <summary>The invalid message length that marks a note.</summary>
    public const uint Mark = uint.MaxValue;

    public const int MaxTextBytes = 4096;

    private static readonly TimeSpan SendTimeout = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Sends the note, and waits briefly for the peer to close the connection. Closing a socket with unread data would
    /// discard the note.
    /// </summary>
    public static async Task SendAsync(Stream to, string text, CancellationToken cancellation)
    {
        using var limited = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limited.CancelAfter(SendTimeout);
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
            // The peer is gone.
        }
    }

    /// <summary>Decodes the text that follows a note's mark and length.</summary>
    public static string Text(ReadOnlySpan<byte> text) =>
        string.Concat(Encoding.UTF8.GetString(text).Where(c => !char.IsControl(c)));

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
