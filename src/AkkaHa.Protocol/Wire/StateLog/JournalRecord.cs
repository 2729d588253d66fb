using System.Buffers.Binary;
using AkkaHa.Core.Model;
using Google.Protobuf;

namespace AkkaHa.Protocol.Wire.StateLog;

/// <summary>
/// A record of the journal. In format 2 it begins with a protobuf field that holds the format's number and a checksum.
/// Earlier releases skip that field, so they read both formats. It comes first, so that no truncation removes it.
/// </summary>
internal static class JournalRecord
{
    private const byte Format = 2;
    private const int FormatAt = 3, ChecksumAt = 4, BodyAt = 8;

    // A record of format 1 is empty, or begins with one of the fields 1 to 4.
    private const byte FirstPlainTag = 1 << 3, LastPlainTag = (5 << 3) - 1;

    // Field 990, with a length of five bytes.
    private static ReadOnlySpan<byte> Tag => [0xF2, 0x3D, BodyAt - FormatAt];

    public static Codec Checked(this Codec plain) => new CheckedCodec(plain);

    /// <summary>Why a stored record is damaged; null if it is intact, even if only a later version reads it.</summary>
    public static string? Damage(string manifest, byte[] record)
    {
        if (HasChecksum(record))
            return Mismatch(manifest, record);
        try
        {
            WireFormat.Read(manifest, record);
            return null;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return $"a record cannot be decoded ({e.Message})";
        }
    }

    private static bool HasChecksum(byte[] record) => record is [< FirstPlainTag or > LastPlainTag, ..];

    private static string? Mismatch(string manifest, ReadOnlySpan<byte> record) =>
        record.Length >= BodyAt && record.StartsWith(Tag)
        && BinaryPrimitives.ReadUInt32LittleEndian(record[ChecksumAt..]) == ChecksumOf(manifest, record)
            ? null
            : "a record does not match its checksum";

    private static uint ChecksumOf(string manifest, ReadOnlySpan<byte> record) =>
        Checksum.Of(record[BodyAt..], Checksum.Of(record[..ChecksumAt], Checksum.Of(manifest)));

    private sealed record CheckedCodec(Codec Plain) : Codec(Plain.Manifest, Plain.Type)
    {
        public override byte[] Write(object message)
        {
            byte[] record = [.. Tag, Format, 0, 0, 0, 0, .. Plain.Write(message)];
            BinaryPrimitives.WriteUInt32LittleEndian(record.AsSpan(ChecksumAt), ChecksumOf(Manifest, record));
            return record;
        }

        public override object Read(byte[] bytes) =>
            !HasChecksum(bytes) ? Plain.Read(bytes)
            : Mismatch(Manifest, bytes) is { } damage ? throw new FormatException(damage)
            : bytes[FormatAt] == Format ? Plain.Read(bytes[BodyAt..])
            : throw new FormatException($"a record has format {bytes[FormatAt]}, which needs a later version");

        public override object Edit(object message, Func<IMessage, bool> edit) => Plain.Edit(message, edit);
    }
}
