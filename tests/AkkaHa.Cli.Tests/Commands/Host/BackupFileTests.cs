using AkkaHa.Cli.Commands.Host;

namespace AkkaHa.Cli.Tests.Commands.Host;

public sealed class BackupFileTests : IDisposable
{
    private static readonly DateTimeOffset _night = new(2026, 12, 21, 11, 17, 0, TimeSpan.Zero);

    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [InlineData("")]
    [InlineData("/")]
    public void Each_backup_in_a_directory_gets_a_unique_name(string end)
    {
        Assert.Equal($"{_scratch.Folder}/akkaha-20261221-111700.db", StateCommand.BackupFile(_scratch.Folder + end, _night));
        Assert.Equal($"{_scratch.Folder}/akkaha-20261222-111700.db", StateCommand.BackupFile(_scratch.Folder + end, _night.AddDays(1)));
    }

    [Fact]
    public void A_file_name_is_used_as_given_and_a_missing_directory_is_rejected()
    {
        Assert.Equal("akkaha.db", StateCommand.BackupFile("akkaha.db", _night));
        Assert.Throws<FormatException>(() => StateCommand.BackupFile(_scratch.Folder + "/unmounted/", _night));
    }
}
