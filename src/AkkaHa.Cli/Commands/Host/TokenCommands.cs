using System.CommandLine;
using AkkaHa.Core.State.Credentials;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Node.Answers;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;
using Spectre.Console;

namespace AkkaHa.Cli.Commands.Host;

/// <summary><c>akkaha api token create | list | revoke</c>.</summary>
internal static class TokenCommands
{
    public static Command Create() =>
        new("token", "Manage the API tokens of scripts, Ansible and Prometheus.") { Add(), List(), Revoke() };

    private static Command Add()
    {
        var name = new Argument<string>("name") { Description = "A name for lists and events." };
        var role = ApiCommand.RoleOption();
        var lifetime =
            new Option<string>("--for") { Description = "How long it lasts.", DefaultValueFactory = _ => "90d" };
        const string Description = "Create a token for all nodes, and print it. It cannot be shown again.";
        return OperatorCommand.Create("create", Description, [name], [role, lifetime], parsed =>
        {
            var secret = TokenSecret.New();
            var duration = Input.Duration(parsed.GetValue(lifetime)!, lifetime.Name);
            var command =
                new CreateToken(parsed.GetValue(name)!, parsed.GetValue(role)!, TokenSecret.Hash(secret), duration);
            if (command.InputError() is { } error)
                throw new FormatException(error);
            return async (client, endpoint, _) =>
            {
                var entry = await client.Ask(endpoint, new Submit(command)).ConfigureAwait(false);
                // Standard output has only the token, so that it can be redirected to a file.
                Console.WriteLine(secret);
                Console.Error.WriteLine(FormattableString.Invariant(
                    $"committed as entry {entry.Index}: {entry.Summary}. Store it now: it cannot be shown again."));
                return ExitCodes.Ok;
            };
        });
    }

    private static Command List()
    {
        var json = JsonOption.Create();
        return OperatorCommand.Create("list", "List the tokens.", [], [json], parsed => async (client, endpoint, _) =>
        {
            var tokens =
                CredentialAnswers.Tokens(await client.Ask(endpoint, new CredentialsQuery()).ConfigureAwait(false));
            var table = CommandRunner.Table("token", "role", "state", "expires", "created by");
            foreach (var token in tokens)
                table.AddText(token.Name, token.Role, token.State, $"{token.Expires:u}", token.CreatedBy);
            if (parsed.GetValue(json))
                await JsonOption.Write(tokens).ConfigureAwait(false);
            else if (tokens.Count == 0)
                Console.WriteLine("No tokens. Create one: akkaha api token create NAME");
            else
                AnsiConsole.Write(table);
            return ExitCodes.Ok;
        });
    }

    private static Command Revoke()
    {
        var name = new Argument<string>("name") { Description = "The token's name." };
        return OperatorCommand.Submitting(
            "revoke", "Revoke a token on all nodes.", [name], [], parsed => new RevokeToken(parsed.GetValue(name)!));
    }
}
