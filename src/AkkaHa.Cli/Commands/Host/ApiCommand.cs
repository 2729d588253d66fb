using System.CommandLine;
using System.Text;
using AkkaHa.Cli.Setup;
using AkkaHa.Devices.Fencing;
using AkkaHa.Devices.Security;
using AkkaHa.Operator;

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
        var command = new Command("user", $"Let somebody sign in to the web page: ask for a password, and print the line for the file of users, which is {usual} after 'akkaha setup' (akkaha.api.users). With --file it is put there.") { name, role, file };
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
                Put(users, who, line);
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

    /// <summary>Adds a user's line, or replaces it. Whoever signs in meanwhile finds the old file or the new one, never a half.</summary>
    private static void Put(string path, string who, string line)
    {
        var target = File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path;
        var lines = File.Exists(target) ? File.ReadAllLines(target).ToList() : [];
        var known = lines.FindIndex(l => l.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries).FirstOrDefault() == who);
        if (known < 0)
            lines.Add(line);
        else
            lines[known] = line;
        var made = target + ".new";
        File.Delete(made);
        SecretFile.Write(made, Encoding.UTF8.GetBytes(string.Join('\n', lines) + "\n"));
        File.Move(made, target, overwrite: true);
    }
}
