using AkkaHa.Cli.Commands.Host;

namespace AkkaHa.Cli.Tests;

public sealed class BackupFileTests : IDisposable
{
    private static readonly DateTimeOffset _night = new(2026, 12, 21, 11, 17, 0, TimeSpan.Zero);

    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [InlineData("")]
    [InlineData("/")]
    public void In_a_folder_each_backup_has_a_name_of_its_own(string end)
    {
        Assert.Equal($"{_scratch.Folder}/akkaha-20261221-111700.db", StateCommand.BackupFile(_scratch.Folder + end, _night));
        Assert.Equal($"{_scratch.Folder}/akkaha-20261222-111700.db", StateCommand.BackupFile(_scratch.Folder + end, _night.AddDays(1)));
    }

    [Fact]
    public void A_file_is_taken_by_its_name_and_a_folder_that_is_not_there_is_refused()
    {
        Assert.Equal("akkaha.db", StateCommand.BackupFile("akkaha.db", _night));
        Assert.Throws<FormatException>(() => StateCommand.BackupFile(_scratch.Folder + "/unmounted/", _night));
    }
}
