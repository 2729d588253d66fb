using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using System.Text.RegularExpressions;
using AkkaHa.Core.Model.Disks;

namespace AkkaHa.Devices.Storage;

/// <summary>The other files that a qcow2 or VMDK image refers to, spelled as in the image.</summary>
/// <param name="Backing">Its read-only backing file; null if it has none.</param>
/// <param name="Data">The files that hold its data: the extents of a VMDK, the <c>data_file</c> of a qcow2.</param>
internal sealed partial record ImageFiles(string? Backing, IReadOnlyList<string> Data)
{
    // Enough for the first cluster of a typical qcow2, or a VMDK descriptor with more than a thousand extents.
    private const int HeadLength = 65536;
    private const uint Qcow2Magic = 0x514649fb;
    private const uint DataFileExtension = 0x44415441;
    private const int Version3Length = 104;

    private static readonly ImageFiles _none = new(null, []);
    private static readonly ImageFiles _unreadable = _none with { IsRead = false };

    public bool IsRead { get; private init; } = true;

    /// <summary>Reads an image's header. An unreadable image, or one of another format, refers to no files.</summary>
    public static ImageFiles Of(string path)
    {
        var head = ArrayPool<byte>.Shared.Rent(HeadLength);
        try
        {
            using var owner = ShareOwner.ForReading(path);
            using var image = SharedFile.Open(path);
            return Parse(head.AsSpan(0, RandomAccess.Read(image, head.AsSpan(0, HeadLength), 0)));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or NotSupportedException)
        {
            return _unreadable;
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(head);
        }
    }

    /// <summary>The paths of an image's data files on this host. May hang with the storage.</summary>
    public static IEnumerable<string> DataPathsOf(string image) => PathsOf(image, Of(image).Data);

    /// <summary>The path of an image's backing file; null if it has none here. May hang with the storage.</summary>
    public static string? BackingPathOf(string image) =>
        Of(image).Backing is { } name ? PathsOf(image, [name]).FirstOrDefault() : null;

    internal static ImageFiles Parse(ReadOnlySpan<byte> head) =>
        head.Length >= Version3Length && BinaryPrimitives.ReadUInt32BigEndian(head) == Qcow2Magic
            ? OfQcow2(head)
            : OfVmdk(head);

    private static IEnumerable<string> PathsOf(string image, IEnumerable<string> names) =>
        from name in names
        from identity in DiskNames.Read("", name)
        where identity.Path is not null
        select Path.Combine(Path.GetDirectoryName(Path.GetFullPath(image))!, identity.Path!);

    // Offsets: 4 version; 8 and 16 offset and length of the backing file's name; 100 offset of the extensions. Each
    // extension has a type, a length, and data padded to 8 bytes.
    private static ImageFiles OfQcow2(ReadOnlySpan<byte> head)
    {
        var backing = Name(
            head, BinaryPrimitives.ReadInt64BigEndian(head[8..]), BinaryPrimitives.ReadUInt32BigEndian(head[16..]));
        var hasExtensions = BinaryPrimitives.ReadUInt32BigEndian(head[4..]) >= 3;
        var at = hasExtensions ? BinaryPrimitives.ReadUInt32BigEndian(head[100..]) : (long)head.Length;
        while (at + 8 <= head.Length && BinaryPrimitives.ReadUInt32BigEndian(head[(int)at..]) is var type and not 0)
        {
            var length = BinaryPrimitives.ReadUInt32BigEndian(head[((int)at + 4)..]);
            if (type == DataFileExtension && Name(head, at + 8, length) is { } data)
                return new ImageFiles(backing, [data]);
            at += 8 + ((length + 7L) & ~7L);
        }

        return new ImageFiles(backing, []);
    }

    // A sparse file embeds its descriptor from the second sector on. That names the file itself as its extent, under
    // its original name.
    private static ImageFiles OfVmdk(ReadOnlySpan<byte> head)
    {
        var isSparse = head.StartsWith("KDMV"u8);
        var descriptor = isSparse ? head[Math.Min(512, head.Length)..] : head;
        var text = Encoding.UTF8.GetString(descriptor.IndexOf((byte)0) is >= 0 and var end ? descriptor[..end] : descriptor);
        return !text.Contains("createType", StringComparison.Ordinal) ? _none : new ImageFiles(
            Parent().Match(text) is { Success: true } parent ? parent.Groups["name"].Value : null,
            isSparse ? [] : [.. Extent().Matches(text).Select(extent => extent.Groups["name"].Value)]);
    }

    private static string? Name(ReadOnlySpan<byte> head, long at, uint length) =>
        at > 0 && length > 0 && at <= head.Length - length
        && head.Slice((int)at, (int)length) is var name && !name.Contains((byte)0)
            ? Encoding.UTF8.GetString(name)
            : null;

    [GeneratedRegex(
        """^[ \t]*RW[ \t]+[0-9]+[ \t]+[A-Z]+[ \t]+"(?<name>[^"\r\n]+)""",
        RegexOptions.Multiline | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Extent();

    [GeneratedRegex(
        """parentFileNameHint="(?<name>[^"\r\n]+)""", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Parent();
}
