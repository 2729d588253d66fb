using System.Collections.Concurrent;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Inventory;

/// <summary>
/// The open files of QEMUs during one scan, which asks several questions about them. Each process is read when it is
/// first needed, so nothing in a table is older than the table.
/// </summary>
internal sealed class OpenFileTable
{
    private readonly ConcurrentDictionary<(int Id, long StartTicks), List<OpenFile>> _files = new();

    public IEnumerable<OpenFile> Of(HostProcess qemu) =>
        _files.GetOrAdd((qemu.Id, qemu.Stat.StartTicks), process => [.. OpenFile.Of(process.Id)]);

    public QemuDisks DisksOf(HostProcess qemu) => new(qemu.Id, qemu.CommandLine, Of(qemu));
}
