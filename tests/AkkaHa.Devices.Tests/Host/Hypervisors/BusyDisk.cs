using AkkaHa.Devices.Hypervisors;

namespace AkkaHa.Devices.Tests.Host.Hypervisors;

/// <summary>A disk whose boot sector keeps rewriting 512 KiB of memory.</summary>
internal static class BusyDisk
{
    private static readonly byte[] _code =
    [
        0xBA, 0xF8, 0x03, 0xEE,         //       mov dx, 0x3F8; out dx, al
        0xFB, 0xF4,                     // top:  sti; hlt
        0x0F, 0x20, 0xE2,               //       mov edx, cr4
        0x80, 0xF2, 0x80,               //       xor dl, 0x80    ; flushes the TLB, so that TCG sees each write
        0x0F, 0x22, 0xE2,               //       mov cr4, edx
        0xB8, 0x00, 0x8F,               //       mov ax, 0x8F00
        0x8E, 0xD8,                     // page: mov ds, ax
        0xA3, 0x00, 0x00,               //       mov [0], ax
        0xFE, 0xCC,                     //       dec ah
        0x80, 0xFC, 0x10,               //       cmp ah, 0x10
        0x73, 0xF4,                     //       jae page
        0xEB, 0xE4,                     //       jmp top
    ];

    /// <summary>Limits under which it converges only once the downtime has been raised.</summary>
    public static MigrationLimits Limits { get; } = new()
    {
        BandwidthBytes = 1024 * 1024,
        Downtime = TimeSpan.FromMilliseconds(200),
        MaxDowntime = TimeSpan.FromSeconds(3),
        Timeout = TimeSpan.FromMinutes(2),
    };

    public static Task BootedAsync(string serialLog) =>
        Real.EventuallyAsync(() => new FileInfo(serialLog).Length, length => length > 0, "the boot");

    public static void Create(string path)
    {
        var image = new byte[1024 * 1024];
        _code.CopyTo(image, 0);
        (image[510], image[511]) = (0x55, 0xAA);
        File.WriteAllBytes(path, image);
    }
}
