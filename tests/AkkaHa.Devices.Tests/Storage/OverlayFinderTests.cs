using AkkaHa.Devices.Storage;

namespace AkkaHa.Devices.Tests.Storage;

/// <summary>Images of the real qemu-img. Each has the minute at which it was last written.</summary>
[Trait("Tier", "System")]
[Requires("qemu-img")]
public sealed class OverlayFinderTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly OverlayFinder _finder = new(Real.Time);

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(2, "top")]
    [InlineData(1, null)]
    [InlineData(0, null)]
    public async Task An_overlay_counts_unless_the_disk_was_written_after_it(int minute, string? found)
    {
        await CreateAsync("disk", minute: 1);
        await CreateAsync("top", minute, backing: _folder["disk"]);

        Assert.Equal(found, await FindAsync("disk"));
    }

    [Fact]
    public async Task A_chain_is_followed_through_relative_names_links_and_older_images()
    {
        Directory.CreateDirectory(_folder["links"]);
        await CreateAsync("disk", minute: 1);
        File.CreateSymbolicLink(_folder["links/disk"], _folder["disk"]);
        await CreateAsync("middle", minute: 0, backing: "disk");
        await CreateAsync("top", minute: 2, backing: "middle");

        Assert.Equal("top", await FindAsync("links/disk"));
    }

    [Fact]
    public async Task Clones_of_its_template_and_the_images_of_other_guests_are_none()
    {
        await CreateAsync("template", minute: 0);
        await CreateAsync("disk", minute: 1, backing: "template");
        await CreateAsync("sibling", minute: 2, backing: "template");
        await CreateAsync("managed", minute: 2, backing: "disk");
        await CreateAsync("its-snapshot", minute: 3, backing: "managed");
        await Real.RunAsync("mkfifo", _folder["pipe"]);

        Assert.Null(await FindAsync("disk"));
    }

    [Fact]
    public async Task A_file_that_was_no_overlay_is_read_again_when_it_has_been_written()
    {
        await CreateAsync("disk", minute: 1);
        await CreateAsync("top", minute: 2);
        Assert.Null(await FindAsync("disk"));

        await CreateAsync("top", minute: 3, backing: "disk");

        Assert.Equal("top", await FindAsync("disk"));
    }

    private async Task CreateAsync(string name, int minute, string? backing = null)
    {
        string[] below = backing is null ? [] : ["-b", backing, "-F", "qcow2"];
        await Real.RunAsync("qemu-img", ["create", "-f", "qcow2", .. below, _folder[name], "1M"]);
        File.SetLastWriteTimeUtc(_folder[name], DateTime.UnixEpoch.AddMinutes(minute));
    }

    private async Task<string?> FindAsync(string disk)
    {
        var found = await _finder.FindAsync([_folder[disk]], file => file == _folder["managed"]);
        return Path.GetFileName(found.GetValueOrDefault(_folder[disk])?.Path);
    }
}
