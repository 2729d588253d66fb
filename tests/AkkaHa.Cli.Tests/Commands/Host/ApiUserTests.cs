using System.Diagnostics;
using AkkaHa.Devices.Linux.Security;

namespace AkkaHa.Cli.Tests.Commands.Host;

public sealed class ApiUserTests
{
    [Fact]
    public async Task A_line_for_the_users_file_contains_a_password_hash()
    {
        var (code, output, _) = await Ask("secret\n", "alice", "--role", "operator");
        Assert.Equal(0, code);
        var words = output.TrimEnd().Split(' ');
        Assert.Equal(["alice", "operator"], words[..2]);
        Assert.True(PasswordHash.Verify(words[2], "secret"));
        Assert.False(PasswordHash.Verify(words[2], "Secret"));
    }

    [Fact]
    public async Task With_a_file_the_new_line_replaces_the_previous_one()
    {
        using var scratch = new Scratch();
        var file = scratch.File("users", "# ours\nalice viewer old\nbob admin hash");

        Assert.Equal(0, (await Ask("secret\n", "alice", "--role", "operator", "--file", file)).ExitCode);
        var (code, output, _) = await Ask("secret\n", "carol", "--file", file);

        Assert.Equal(0, code);
        Assert.Contains("akkaha.api.users", output, StringComparison.Ordinal);
        Assert.Contains($"scp -p {file} NODE:{file}", output, StringComparison.Ordinal);
        var lines = await File.ReadAllLinesAsync(file);
        Assert.Equal(["# ours", "alice operator", "bob admin", "carol viewer"], lines.Select(line => string.Join(' ', line.Split(' ')[..2])));
        Assert.True(PasswordHash.Verify(lines[1].Split(' ')[2], "secret"));
        Assert.Null(SecretFile.Problem(file));
        Assert.Equal([file], Directory.GetFiles(scratch.Folder));
    }

    [Fact]
    public async Task Removing_a_user_keeps_the_others_and_a_usable_file()
    {
        using var scratch = new Scratch();
        var file = scratch.File("users", "alice viewer old\nbob admin hash\nalice admin older");

        Assert.Equal(0, (await Ask("", "alice", "--remove", "--file", file)).ExitCode);
        Assert.Equal(["bob admin hash"], await File.ReadAllLinesAsync(file));
        var (code, _, error) = await Ask("", "alice", "--remove", "--file", file);
        Assert.Equal((2, $"{file} has no user 'alice'.\n"), (code, error));

        Assert.Equal(0, (await Ask("", "bob", "--remove", "--file", file)).ExitCode);
        Assert.Null(SecretFile.Problem(file));
    }

    [Theory]
    [InlineData("secret\n", "al ice", "Invalid user name 'al ice'")]
    [InlineData("", "alice", "The password is empty")]
    public async Task Unusable_credentials_produce_no_line(string typed, string name, string reason)
    {
        var (code, output, error) = await Ask(typed, name);
        Assert.Equal((2, ""), (code, output));
        Assert.Contains(reason, error, StringComparison.Ordinal);
    }

    private static async Task<(int ExitCode, string Output, string Error)> Ask(string typed, params string[] arguments)
    {
        using var process = Process.Start(new ProcessStartInfo(Akkaha.Program, ["api", "user", .. arguments])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        await process.StandardInput.WriteAsync(typed);
        process.StandardInput.Close();
        var (output, error) = (process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        await process.WaitForExitAsync();
        return (process.ExitCode, await output, await error);
    }
}
