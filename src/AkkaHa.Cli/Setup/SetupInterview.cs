using System.Collections.Immutable;
using System.CommandLine;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Events;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Setup;

/// <summary>
/// Collects the description of a new cluster from the options, and from <paramref name="questions"/> if there is a
/// terminal. It checks each answer at once, and writes nothing.
/// </summary>
internal sealed class SetupInterview(
    SetupOptions options, ParseResult parsed, SetupFiles files, NodeName own, Questions? questions,
    CancellationToken stop)
{
    public sealed record Result(SetupAnswers Answers, IReadOnlyList<SetupBmc> Bmcs, string? BmcPassword);

    public async Task<Result> RunAsync(DriverType driver)
    {
        var answers = new SetupAnswers
        {
            Nodes = ImmutableSortedDictionary<NodeName, string>.Empty,
            Arbiter = parsed.GetValue(options.Arbiter) is { } voter ? Commands.Input.Node(voter) : null,
            Driver = driver,
        };
        answers = driver.Setup is IClusterPlatform platform
            ? await FromPlatformAsync(answers, platform).ConfigureAwait(false)
            : await AskForSiteAsync(answers).ConfigureAwait(false);
        const string BmcQuestion = "BMC addresses (pve1=10.0.1.1, …), empty for none";
        answers = await ReadAsync(options.Bmcs, BmcQuestion, typed => WithBmcs(answers, typed)).ConfigureAwait(false);
        var (bmcs, password) = await new BmcLogin(options, parsed, questions, stop)
            .RunAsync(answers.Bmcs, _ => files.BmcPassword).ConfigureAwait(false);
        answers = answers with
        {
            Watchdog = await SetupWatchdog.ChooseAsync(answers, own, options, parsed, files, questions)
                .ConfigureAwait(false),
            HeartbeatDisk = await SetupSan.ChooseHeartbeatAsync(parsed.GetValue(options.Heartbeat), answers, questions)
                .ConfigureAwait(false),
        };
        var mailsRoot = driver.Setup is not IClusterPlatform && ToolPath.Find(AlertMail.Sendmail) is not null;
        var byDefault = driver.Setup is IClusterPlatform { Title: var title } ? $"{title}'s notifications"
            : mailsRoot ? "mail to root"
            : "none";
        var alertQuestion = $"Send alerts to (mail addresses or a webhook's URL), empty for {byDefault}";
        answers = await ReadAsync(options.Alerts, alertQuestion, typed => Checked(answers.WithAlerts(typed)))
            .ConfigureAwait(false);
        if (mailsRoot && answers is { AlertMail.IsEmpty: true, AlertWebHook: null })
            answers = answers with { AlertMail = ["root"] };
        return new(answers, bmcs, password);
    }

    private async Task<SetupAnswers> AskForSiteAsync(SetupAnswers answers)
    {
        const string Question = "Host names and addresses (pve1=10.0.0.1, pve2=10.0.0.2, …)";
        answers = await ReadAsync(
            options.Nodes, Question,
            typed => Checked(answers with { Nodes = SetupAnswers.Addresses(typed, options.Nodes.Name) }))
            .ConfigureAwait(false);
        if (answers is { Nodes.Count: 2, Arbiter: null } && !IsGiven(options.Nodes))
            answers = await AskForArbiterAsync(answers, Checked).ConfigureAwait(false);
        return await SetupStorages.ChooseAsync(
            parsed.GetValue(options.Storages) ?? [], questions, storages => Checked(answers with { Storages = storages }))
            .ConfigureAwait(false);
    }

    private async Task<SetupAnswers> FromPlatformAsync(SetupAnswers answers, IClusterPlatform platform)
    {
        answers = answers with
        {
            Nodes = SetupAnswers.Addresses(parsed.GetValue(options.Nodes) ?? [], options.Nodes.Name),
            Storages = SetupStorages.Parse(parsed.GetValue(options.Storages) ?? []),
        };
        var completed = Checked(answers.CompletedBy(platform));
        if (completed is { Nodes.Count: 2, Arbiter: null } && !IsGiven(options.Nodes) && !IsGiven(options.Bmcs))
        {
            answers = completed.QuorumDevice is { } device
                ? await OfferQuorumDeviceAsync(answers, device).ConfigureAwait(false)
                : await AskForArbiterAsync(answers, typed => Checked(typed.CompletedBy(platform))).ConfigureAwait(false);
            completed = Checked(answers.CompletedBy(platform));
        }

        Console.WriteLine($"Nodes: {string.Join(", ", completed.Nodes.Select(node => $"{node.Key}={node.Value}"))}");
        var storages = completed.PlatformStorages.Keys.Concat(completed.ReplicatedStorages.Select(s => $"{s} (replicated)"));
        Console.WriteLine($"Storages from {platform.Title}: {string.Join(", ", storages.DefaultIfEmpty("none"))}");
        return completed;
    }

    private async Task<SetupAnswers> OfferQuorumDeviceAsync(SetupAnswers answers, string device)
    {
        Console.WriteLine("Two hosts need a third vote in AkkaHa too: an arbiter, which runs no guests.");
        var question = $"Use the QDevice's machine ({device}) as the arbiter?";
        return await questions.ConfirmOrDefaultAsync(question, byDefault: true).ConfigureAwait(false)
            ? WithArbiter(answers, SetupAnswers.NameOfQuorumDevice(device), HostText.Bracketed(device))
            : answers;
    }

    private async Task<SetupAnswers> AskForArbiterAsync(SetupAnswers answers, Func<SetupAnswers, SetupAnswers> check)
    {
        if (questions is null)
            return answers;
        Console.WriteLine(answers.ThirdVoteAdvice);
        return await questions.AskAsync("Its name and address (nas=10.0.0.9), empty for none", Read).ConfigureAwait(false);

        SetupAnswers Read(string typed)
        {
            var named = SetupAnswers.Addresses([typed], options.Arbiter.Name);
            if (named.Count > 1)
                throw new FormatException("Name one machine.");
            var extended = named.IsEmpty ? answers : WithArbiter(answers, named.First().Key, named.First().Value);
            return check(extended).Nodes.Count == 2 + named.Count
                ? extended
                : throw new FormatException($"{extended.Arbiter} is one of the two hosts. Name a third machine.");
        }
    }

    private static SetupAnswers WithArbiter(SetupAnswers answers, NodeName name, string address) =>
        answers with { Nodes = answers.Nodes.SetItem(name, address), Arbiter = name };

    private SetupAnswers WithBmcs(SetupAnswers answers, string[] typed) =>
        answers with { Bmcs = SetupBmc.Addresses(typed, options.Bmcs.Name, answers.Nodes.Keys) };

    /// <exception cref="FormatException">The answers so far would give no valid configuration.</exception>
    private SetupAnswers Checked(SetupAnswers answers)
    {
        if (!answers.Nodes.TryGetValue(own, out var address))
        {
            throw new FormatException(
                $"{own} is not one of the nodes {Names(answers)}. Specify this host's node name with --name.");
        }

        if (answers.Arbiter is { } arbiter && !answers.Nodes.ContainsKey(arbiter))
            throw new FormatException($"--arbiter: unknown node {arbiter}; expected one of {Names(answers)}.");
        files.Preview(files.ClusterText(answers with { Bmcs = answers.Bmcs.Clear() }), own, address);
        return answers;
    }

    private Task<SetupAnswers> ReadAsync(Option<string[]> option, string question, Func<string[], SetupAnswers> read) =>
        questions is null || IsGiven(option)
            ? Task.FromResult(read(parsed.GetValue(option) ?? []))
            : questions.AskAsync(question, typed => read([typed]));

    private bool IsGiven(Option option) => parsed.GetResult(option) is { Implicit: false };

    private static string Names(SetupAnswers answers) => string.Join(", ", answers.Nodes.Keys);
}
