using System.CommandLine;
using System.Text;
using AkkaHa.Cli.Commands.Cluster;
using AkkaHa.Cli.Setup;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Node.Reload;
using AkkaHa.Node.Settings;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands.Host;

/// <summary><c>akkaha api user NAME --role ROLE</c>: manages the API's password users.</summary>
internal static class ApiCommand
{
    private const int MaxNameLength = 255;

    public static Command Create() => new(
        "api",
        "Manage the users and tokens of the web page and the HTTP API. After 'akkaha setup', the page is at "
        + "https://NODE:4480/ (akkaha.api.listen).")
    {
        User(), TokenCommands.Create(),
    };

    public static Option<string> RoleOption()
    {
        var role = new Option<string>("--role")
        {
            Description = "A viewer is read-only, an operator can move and stop guests, an admin has full access.",
            DefaultValueFactory = _ => "viewer",
        };
        return role.AcceptOnlyFromAmong("viewer", "operator", "admin");
    }

    private static Command User()
    {
        var name = new Argument<string>("name") { Description = "The user name." };
        var role = RoleOption();
        var defaultFile = new SetupFiles("/etc/akkaha").Users;
        var file = new Option<FileInfo?>("--file")
        {
            Description = $"Add or replace the user in this file. Without a value: {defaultFile}.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var remove = new Option<bool>("--remove")
        {
            Description = $"Remove the user from {defaultFile} on all nodes, or from --file.",
        };
        var command = new Command(
            "user",
            "Create a user for the web page and the API. Prompts for a password and prints a line for "
            + $"akkaha.api.users ({defaultFile} after 'akkaha setup'). With --file, saves the user on all nodes.")
        {
            name, role, file, remove,
        };
        command.SetAction((parsed, stop) => CommandRunner.Run(async () =>
        {
            var who = parsed.GetValue(name)!;
            var users = parsed.GetValue(file)?.FullName ?? defaultFile;
            if (parsed.GetValue(remove))
                return await Remove(users, who).ConfigureAwait(false);
            if (who.Length is 0 or > MaxNameLength || who[0] == '#'
                || who.Any(c => char.IsWhiteSpace(c) || char.IsControl(c) || c == ':'))
            {
                throw new FormatException(
                    $"Invalid user name '{who}': expected 1 to {MaxNameLength} characters, without spaces and colons.");
            }

            var questions = new Questions(stop);
            var password = Console.IsInputRedirected
                ? Console.In.ReadLine() ?? ""
                : await questions.SecretAsync("Password:").ConfigureAwait(false);
            if (!Console.IsInputRedirected
                && await questions.SecretAsync("Repeat the password:").ConfigureAwait(false) != password)
                throw new FormatException("The passwords do not match.");
            if (password.Length == 0)
                throw new FormatException("The password is empty.");
            var line = $"{who} {parsed.GetValue(role)} {PasswordHash.Of(password)}";
            if (parsed.GetResult(file) is { Implicit: false })
            {
                var content = WithUser(users, who, line);
                if (await PutOnAllNodes(users, content).ConfigureAwait(false) is { } exitCode)
                    return exitCode;
                SecretFile.Replace(users, content);
                await Console.Out.WriteLineAsync(
                    $"Saved {who} in {users}. The user can sign in at https://NODE:4480/ if akkaha.api.users names "
                    + "this file, as it does after 'akkaha setup'. Copy it to every other node: "
                    + $"scp -p {users} NODE:{users}").ConfigureAwait(false);
                return ExitCodes.Ok;
            }

            await Console.Out.WriteLineAsync(line).ConfigureAwait(false);
            await Console.Error.WriteLineAsync(
                "Add this line to the akkaha.api.users file on every node (/etc/akkaha/secrets/users after "
                + "'akkaha setup'). It takes effect immediately for the web page (https://NODE:4480/) and the API.")
                .ConfigureAwait(false);
            return ExitCodes.Ok;
        }));
        return command;
    }

    private static async Task<int> Remove(string path, string who)
    {
        var lines = File.ReadAllLines(path).ToList();
        if (lines.RemoveAll(line => IsOf(line, who)) == 0)
            throw new FormatException($"{path} has no user '{who}'.");
        // An empty secret file counts as a mistake.
        var content = Content(lines.Count > 0 ? lines : ["# NAME ROLE HASH"]);
        if (await PutOnAllNodes(path, content).ConfigureAwait(false) is { } exitCode)
            return exitCode;
        SecretFile.Replace(path, content);
        await Console.Out.WriteLineAsync(
            $"Removed {who} from {path}, on this host only. Copy it to every other node: scp -p {path} NODE:{path}")
            .ConfigureAwait(false);
        return ExitCodes.Ok;
    }

    /// <summary>
    /// Saves the file on all nodes, and returns the exit code. Null if that fails, or if the file is not a shared
    /// secret of the local daemon.
    /// </summary>
    private static async Task<int?> PutOnAllNodes(string path, byte[] content)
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
                BasedOn = (await client.Ask(endpoint, new ShowConfig()).ConfigureAwait(false)).Revision,
                Secrets = [new(ConfigFiles.SecretPrefix + Path.GetFileName(path), [.. content])],
            };
            return ConfigCommand.Print(await client.Ask(endpoint, change).ConfigureAwait(false), Console.Out);
        }
        // Signing in to this node must be possible without quorum, and during an upgrade.
        catch (OperatorException e)
        {
            await Console.Error.WriteLineAsync($"{e.Message}\nOnly this node gets the change.").ConfigureAwait(false);
            return null;
        }
    }

    /// <summary>The file's content with a user's line added or replaced.</summary>
    private static byte[] WithUser(string path, string who, string line)
    {
        var lines = File.Exists(path) ? File.ReadAllLines(path).ToList() : [];
        var known = lines.FindIndex(each => IsOf(each, who));
        if (known < 0)
            lines.Add(line);
        else
            lines[known] = line;
        return Content(lines);
    }

    private static bool IsOf(string line, string who) =>
        line.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries).FirstOrDefault() == who;

    private static byte[] Content(List<string> lines) => Encoding.UTF8.GetBytes(string.Join('\n', lines) + "\n");
}
