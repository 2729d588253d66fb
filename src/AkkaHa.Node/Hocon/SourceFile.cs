using System.Text;
using System.Text.Unicode;

namespace AkkaHa.Node.Hocon;

/// <summary>Reads a configuration file. Invalid UTF-8 is an error, and is not silently replaced.</summary>
internal static class SourceFile
{
    // Fails quickly if the path is a disk or /dev/zero by mistake.
    private const int MaxBytes = 16 * 1024 * 1024;

    private static readonly UTF8Encoding Strict = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    /// <summary>The file's text; null if it does not exist.</summary>
    /// <exception cref="IOException">The file exists but cannot be read as text.</exception>
    public static string? ReadIfExists(string path)
    {
        try
        {
            using var file = File.OpenRead(path);
            var bytes = new MemoryStream();
            var buffer = new byte[64 * 1024];
            for (int count; (count = file.Read(buffer)) > 0; bytes.Write(buffer, 0, count))
            {
                if (bytes.Length > MaxBytes)
                    throw new IOException("it exceeds the size limit of 16 MiB");
            }

            return Decode(bytes.ToArray());
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
        catch (UnauthorizedAccessException e)
        {
            throw new IOException(Directory.Exists(path) ? "it is a directory" : "access is denied", e);
        }
    }

    public static string Decode(byte[] bytes)
    {
        try
        {
            var text = new StreamReader(new MemoryStream(bytes), GuessEncoding(bytes)).ReadToEnd();
            // With classic Mac line endings, a comment on the first line would swallow the whole file.
            return text.Contains('\n', StringComparison.Ordinal) ? text : text.Replace('\r', '\n');
        }
        catch (DecoderFallbackException e)
        {
            var line = 1 + LinesOf(bytes).TakeWhile(l => Utf8.IsValid(l.Span)).Count();
            throw new IOException(
                $"line {line} is not valid UTF-8 and may use a legacy encoding: save the file as UTF-8, "
                + "or convert it with 'iconv -f WINDOWS-1252 -t UTF-8'",
                e);
        }
    }

    // A configuration begins with an ASCII character, so a zero byte reveals UTF-16 even without a byte order mark.
    private static Encoding GuessEncoding(byte[] bytes) => bytes switch
    {
        [0, not 0, ..] => Encoding.BigEndianUnicode,
        [not 0, 0, ..] => Encoding.Unicode,
        _ => Strict,
    };

    private static IEnumerable<ReadOnlyMemory<byte>> LinesOf(byte[] bytes)
    {
        for (int start = 0, end; start < bytes.Length; start = end + 1)
        {
            end = Array.IndexOf(bytes, (byte)'\n', start) is >= 0 and var found ? found : bytes.Length;
            yield return bytes.AsMemory(start, end - start);
        }
    }
}
