using System.CommandLine;
using System.Text;
using AkkaHa.Cli.Setup;
using AkkaHa.Devices.Fencing;
using AkkaHa.Devices.Network;
using AkkaHa.Devices.Security;
using AkkaHa.Node.Reload;
using AkkaHa.Node.Settings;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands;

/// <summary><c>akkaha api user NAME --role ROLE</c>: who signs in to the API with a password.</summary>
internal static class ApiCommand
{
    public static Command Create() => new("api", "The web page and the HTTP API: who may sign in. The page is at https://NODE:4480/ in a browser, where akkaha.api.listen names that port, as 'akkaha setup' writes it.") { User() };

    private static Command User()
    {
        var name = new Argument<string>("name") { Description = "Who it is." };
        var role = new Option<string>("--role") { Description = "A viewer only looks, an operator moves and stops guests, an admin may do everything.", DefaultValueFactory = _ => "viewer" };
        role.AcceptOnlyFromAmong("viewer", "operator", "admin");
        var usual = new SetupFiles("/etc/akkaha").Users;
        var file = new Option<FileInfo?>("--file") { Description = $"Put the line into this file of users, in the place of an earlier one of the same name; {usual} if none is named.", Arity = ArgumentArity.ZeroOrOne };
        var command = new Command("user", $"Let somebody sign in to the web page: ask for a password, and print the line for the file of users, which is {usual} after 'akkaha setup' (akkaha.api.users). With --file it is put there, on all nodes.") { name, role, file };
        command.SetAction((parsed, _) => CommandRunner.Run(async () =>
        {
            var who = parsed.GetValue(name)!;
            if (who.Any(c => char.IsWhiteSpace(c) || c == ':') || who.StartsWith('#'))
                throw new FormatException($"'{who}' cannot sign in: expected a name without spaces and colons.");
            var password = Console.IsInputRedirected ? Console.In.ReadLine() ?? "" : Terminal.AskSecret("Password:");
            if (!Console.IsInputRedirected && Terminal.AskSecret("Once more:") != password)
                throw new FormatException("The two passwords differ.");
            if (password.Length == 0)
                throw new FormatException("The password is empty.");
            var line = $"{who} {parsed.GetValue(role)} {PasswordHash.Of(password)}";
            if (parsed.GetResult(file) is { Implicit: false })
            {
                var users = parsed.GetValue(file)?.FullName ?? usual;
                if (await PutOnAllNodes(users, who, line).ConfigureAwait(false) is { } exitCode)
                    return exitCode;
                SecretFile.Replace(users, WithUser(users, who, line));
                await Console.Out.WriteLineAsync($"{who} is in {users}, and can sign in at https://NODE:4480/ where akkaha.api.users names this file, as 'akkaha setup' writes it. "
                    + $"Now copy it to every other node: scp -p {users} NODE:{users}").ConfigureAwait(false);
                return ExitCodes.Ok;
            }

            await Console.Out.WriteLineAsync(line).ConfigureAwait(false);
            await Console.Error.WriteLineAsync("Put this line into the file that akkaha.api.users names (after 'akkaha setup': /etc/akkaha/secrets/users), on every node. It counts at once, for the web page (https://NODE:4480/) and for programs.").ConfigureAwait(false);
            return ExitCodes.Ok;
        }));
        return command;
    }

    /// <summary>Null unless the file is a shared secret of the daemon that runs on this host.</summary>
    private static async Task<int?> PutOnAllNodes(string path, string who, string line)
    {
        var files = new SetupFiles(Path.GetFullPath(Path.Combine(path, "..", "..")));
        if (Path.GetDirectoryName(path) != files.Secrets || !File.Exists(files.Node))
            return null;
        var settings = SettingsReader.ReadFile(files.Node);
        var isShared = settings.Api.Users == path && settings.Tls is not null
            && SettingsDiff.Values(settings)["akkaha.api.users"].Position.Source == files.Cluster;
        if (!isShared || settings.Api.Socket is not { } socket || LocalSocket.Refusal(socket) is not null)
            return null;
        var endpoint = NodeEndpoint.Of(socket);
        await using var client = OperatorClient.Start(endpoint);
        try
        {
            var change = new ChangeConfig
            {
                BasedOn = (await client.ShowConfig(endpoint).ConfigureAwait(false)).Revision,
                Secrets = [new(ConfigFiles.SecretPrefix + Path.GetFileName(path), [.. WithUser(path, who, line)])],
            };
            return ConfigCommand.Print(await client.ChangeConfig(endpoint, change).ConfigureAwait(false), Console.Out);
        }
        // Signing in to this node must be possible without quorum, and during an upgrade.
        catch (OperatorException e)
        {
            await Console.Error.WriteLineAsync($"{e.Message}\nOnly this node gets the user.").ConfigureAwait(false);
            return null;
        }
    }

    /// <summary>The file's content with a user's line added or replaced.</summary>
    private static byte[] WithUser(string path, string who, string line)
    {
        var lines = File.Exists(path) ? File.ReadAllLines(path).ToList() : [];
        var known = lines.FindIndex(l => l.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries).FirstOrDefault() == who);
        if (known < 0)
            lines.Add(line);
        else
            lines[known] = line;
        return Encoding.UTF8.GetBytes(string.Join('\n', lines) + "\n");
    }
}
