using System.Runtime.Versioning;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Tests.Linux.Processes;

[SupportedOSPlatform("linux")]
[Trait("Tier", "Quick")]
public sealed class AtomicFileTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void A_private_file_does_not_inherit_the_mode_of_the_one_it_replaces()
    {
        foreach (var style in (FileStyle[])[FileStyle.Runtime, FileStyle.Secret, FileStyle.GuestState])
        {
            var path = _folder.Write("file", "old");
            File.SetUnixFileMode(path, FileStyle.OwnerOnly | UnixFileMode.OtherRead);

            AtomicFile.Write(path, "new", style);

            Assert.Equal(("new", FileStyle.OwnerOnly), (File.ReadAllText(path), File.GetUnixFileMode(path)));
            Assert.Equal([path], Directory.GetFiles(_folder.Path));
        }
    }

    [Fact]
    public void A_secret_is_not_written_through_a_link_in_the_place_of_its_draft()
    {
        var other = _folder.Write("other", "untouched");
        File.CreateSymbolicLink(_folder["key.new"], other);

        AtomicFile.Write(_folder["key"], "secret", FileStyle.GuestState);

        Assert.Equal(("untouched", "secret"), (File.ReadAllText(other), File.ReadAllText(_folder["key"])));
    }

    [Fact]
    public void The_file_and_its_new_directories_have_exactly_the_modes_asked_for()
    {
        const UnixFileMode Mode = FileStyle.OwnerOnly | UnixFileMode.GroupWrite;

        AtomicFile.Write(_folder["a/b/state"], "", FileStyle.GuestState with { Mode = Mode });

        Assert.Equal(Mode, File.GetUnixFileMode(_folder["a/b/state"]));
        Assert.Equal(FileStyle.OwnerOnly | FileStyle.Searchable, File.GetUnixFileMode(_folder["a"]));
    }

    [Fact]
    public void A_failed_write_leaves_no_draft_of_its_own()
    {
        var taken = Directory.CreateDirectory(_folder["taken"]).FullName;

        Assert.False(BestEffort.Try(() => AtomicFile.Write(taken, "", FileStyle.Plain with { DraftSuffix = null })));
        Assert.Empty(Directory.GetFiles(_folder.Path));
    }
}
