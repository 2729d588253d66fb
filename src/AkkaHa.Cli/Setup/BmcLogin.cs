using System.Collections.Immutable;
using System.CommandLine;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Setup;

/// <summary>Gets the login of BMCs and plugs from the options or the terminal, and tries it on the BMCs.</summary>
internal sealed class BmcLogin(SetupOptions options, ParseResult parsed, Questions? questions, CancellationToken stop)
{
    /// <param name="addresses">Each node's device.</param>
    /// <param name="fileFor">The path at which the nodes will keep a password.</param>
    public async Task<(SetupBmc[] Bmcs, string? Password)> RunAsync(
        ImmutableSortedDictionary<NodeName, string> addresses, Func<string, string> fileFor)
    {
        if (addresses.IsEmpty)
            return ([], null);
        var (user, file) = (parsed.GetValue(options.BmcUser)!, parsed.GetValue(options.BmcPassword));
        var hasBmcs = !addresses.Values.All(SetupBmc.IsPlug);
        if (file is null && questions is null)
            throw new FormatException($"The BMC password is missing. Specify {options.BmcPassword.Name}.");
        var isUserGiven = parsed.GetResult(options.BmcUser) is { Implicit: false };
        for (var asksUser = file is null && hasBmcs && !isUserGiven; ; asksUser = true)
        {
            if (asksUser)
                user = await questions!.AskAsync("BMC user", typed => typed, user).ConfigureAwait(false);
            var question = hasBmcs ? $"BMC password for {user}:" : "Password of the plugs:";
            var password = file is null
                ? await questions!.SecretAsync(question).ConfigureAwait(false)
                : SecretFile.Read(file.FullName);
            var bmcs = await Task.WhenAll(addresses.Select(
                bmc => SetupBmc.Detect(bmc.Key, bmc.Value, user, password, fileFor(password), stop)))
                .ConfigureAwait(false);
            if (SetupBmc.Refusal(bmcs) is not { } refusal)
                return (bmcs, password);
            if (file is not null)
                throw new FormatException($"{refusal} Correct {options.BmcUser.Name} or {file.FullName}.");
            Console.WriteLine($"!!  {refusal}");
        }
    }
}
