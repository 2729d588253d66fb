using System.Runtime.Versioning;
using AkkaHa.Devices.Linux.Host;

namespace AkkaHa.Devices.Tests.Linux.Host;

[Trait("Tier", "Quick")]
[SupportedOSPlatform("linux")]
public sealed class PrivateDirectoryTests : IDisposable
{
    private static readonly string[] Files =
        ["journal.db", "journal.db-wal", "journal.db-shm", "journal.db.before-20260101-000000", "events.db-wal"];

    private readonly TempFolder _folder = new();

    public PrivateDirectoryTests()
    {
        foreach (var directory in new[] { "data", "data/domains", "data/images" })
            Directory.CreateDirectory(_folder[directory]).UnixFileMode = (UnixFileMode)0b111_101_101;
        foreach (var file in Files.Select(name => _folder[$"data/{name}"]))
        {
            File.WriteAllText(file, "");
            File.SetUnixFileMode(file, (UnixFileMode)0b110_100_100);
        }
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void What_an_earlier_version_left_readable_is_closed()
    {
        Assert.Null(PrivateDirectory.Close(_folder["data"], [_folder["database"], "/var/tmp"]));

        Assert.Equal(("700", "700"), (Mode("data"), Mode("data/domains")));
        Assert.All(Files, file => Assert.Equal("600", Mode($"data/{file}")));
    }

    [Fact]
    public void QEMU_still_reaches_a_storage_inside_the_data_directory()
    {
        Assert.Null(PrivateDirectory.Close(_folder["data"], [_folder["data/images"]]));

        Assert.Equal(("755", "755", "700"), (Mode("data"), Mode("data/images"), Mode("data/domains")));
        Assert.All(Files, file => Assert.Equal("600", Mode($"data/{file}")));
    }

    private string Mode(string path) => Convert.ToString((int)File.GetUnixFileMode(_folder[path]), 8);
}
