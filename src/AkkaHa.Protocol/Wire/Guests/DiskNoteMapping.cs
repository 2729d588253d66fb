using AkkaHa.Core.Model;
using AkkaHa.Core.State.Resources;

namespace AkkaHa.Protocol.Wire.Guests;

internal static class DiskNoteMapping
{
    public static NoteDisksPb Write(NoteDisks note) => new()
    {
        Id = note.Id.ToString(),
        AtTicks = note.At.UtcTicks,
        BackupFiles = { note.BackupFiles },
        Switch = note.Switch is { } disk
            ? new() { From = disk.From, To = disk.To, Format = (int)disk.Format, Storage = disk.Storage }
            : null,
    };

    public static NoteDisks Read(NoteDisksPb wire) => new(ResourceId.Parse(wire.Id), TimeMapping.Time(wire.AtTicks))
    {
        BackupFiles = [.. wire.BackupFiles],
        Switch = wire.Switch is { } disk
            ? new(disk.From, disk.To, ModelMapping.Enum<DiskFormat>(disk.Format)) { Storage = disk.Storage }
            : null,
    };
}
