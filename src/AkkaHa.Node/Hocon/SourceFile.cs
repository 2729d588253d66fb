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

    /// <summary>Decodes UTF-8, or what a byte order mark announces. Lines end with LF or CRLF.</summary>
    /// <exception cref="IOException">It is anything else, which would be misread.</exception>
    public static string Decode(byte[] bytes)
    {
        string text;
        try
        {
            text = new StreamReader(new MemoryStream(bytes), Strict).ReadToEnd();
        }
        catch (DecoderFallbackException e)
        {
            Utf8.ToUtf16(bytes, new char[bytes.Length], out var valid, out _, replaceInvalidSequences: false);
            throw new IOException(
                $"line {1 + bytes.AsSpan(0, valid).Count((byte)'\n')} is not valid UTF-8: save the file as UTF-8, "
                + "or convert it with 'iconv -f ENCODING -t UTF-8'",
                e);
        }

        if (text.Contains('\0', StringComparison.Ordinal))
            throw new IOException("it has zero bytes, as UTF-16 without a byte order mark does: save it as UTF-8");
        // A comment on the first line would swallow the whole file.
        if (!text.Contains('\n', StringComparison.Ordinal) && text.TrimEnd().Contains('\r', StringComparison.Ordinal))
            throw new IOException("its lines end with CR alone: save it with LF or CRLF");
        return text;
    }
}
