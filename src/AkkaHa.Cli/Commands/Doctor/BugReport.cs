using System.Text;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Devices.Processes;
using AkkaHa.Node.Diagnostics;
using AkkaHa.Node.Settings;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands.Doctor;

/// <summary>
/// <c>akkaha doctor --report FILE</c>: collects the parts of all nodes that answer, with or without quorum.
/// </summary>
internal sealed class BugReport(NodeSettings settings)
{
    // Even in UTF-8, that is below the largest request that the API accepts.
    private const int ChunkLength = 250_000;

    private readonly SortedDictionary<NodeName, string> _missing = [];

    /// <param name="file">A file that does not exist yet.</param>
    /// <param name="check">Writes the findings of <c>doctor</c>.</param>
    public async Task<int> WriteAsync(FileInfo file, Func<TextWriter, Task> check)
    {
        if (Path.Exists(file.FullName) || file.Directory is not { Exists: true })
            throw new FormatException($"{file.FullName} exists already, or its directory does not. Name a new file.");
        var own = new HostReport(settings, new ToolRunner(SystemClock.Instance));
        own.Add("doctor", [await FindingsAsync(check).ConfigureAwait(false)]);
        var text = await CollectAsync(own).ConfigureAwait(false);
        string[] missing = [.. _missing.Select(node => $"No answer from {node.Key}: {node.Value}")];
        var head = $"AkkaHa {HostReport.Version} report from {settings.Node}, {SystemClock.Instance.GetUtcNow():u}\n"
            + string.Concat(missing.Select(line => line + "\n"));
        SecretFile.Write(file.FullName, Encoding.UTF8.GetBytes(new SecretFilter(settings).Apply(head + text)));
        foreach (var line in missing)
            await Console.Error.WriteLineAsync(line).ConfigureAwait(false);
        await Console.Out.WriteLineAsync(
            $"Wrote {file.FullName}. Secrets are removed, but it names hosts, addresses, users and guests: "
            + "read it before you share it.").ConfigureAwait(false);
        return ExitCodes.Ok;
    }

    private static async Task<string> FindingsAsync(Func<TextWriter, Task> check)
    {
        await using var findings = new StringWriter();
        try
        {
            await check(findings).ConfigureAwait(false);
        }
        // A check that fails is what the report is for.
        catch (Exception e) when (e is not (DotNetNeededException or OutOfMemoryException))
        {
            await findings.WriteLineAsync($"doctor failed: {e}").ConfigureAwait(false);
        }

        return findings.ToString().TrimEnd();
    }

    private static IEnumerable<string> Chunks(string text)
    {
        for (var start = 0; start < text.Length;)
        {
            var length = Math.Min(ChunkLength, text.Length - start);
            if (start + length < text.Length && text.AsSpan(start, length).LastIndexOf('\n') is >= 0 and var end)
                length = end + 1;
            yield return text.Substring(start, length);
            start += length;
        }
    }

    /// <summary>Asks through this host's daemon, or through another if that one is down.</summary>
    private async Task<string> CollectAsync(HostReport own)
    {
        var connection = ConnectionSettings.Of(settings);
        foreach (var peer in settings.Nodes.Values.OrderBy(peer => peer.Name != settings.Node))
        {
            try
            {
                var endpoint = NodeEndpoint.Of(connection, peer);
                await using var client = OperatorClient.Start(endpoint);
                await client.Ask(endpoint, new EventsRequest(0, Limit: 1)).ConfigureAwait(false);
                return await CollectAsync(own, client, endpoint).ConfigureAwait(false);
            }
            catch (Exception e) when (e is OperatorException or InvalidOperationException or IOException)
            {
                _missing[peer.Name] = e.Message;
            }
        }

        return await OwnPartAsync(own).ConfigureAwait(false);
    }

    private async Task<string> CollectAsync(HostReport own, OperatorClient client, NodeEndpoint endpoint)
    {
        var nodes = settings.Nodes.Keys.Except(_missing.Keys).ToList();
        var parts = await Task.WhenAll(nodes.Select(node => AskAsync(new(node)))).ConfigureAwait(false);
        var text = await OwnPartAsync(own).ConfigureAwait(false) + string.Concat(parts);
        // Only a node knows its own secrets, and the status and events of the others quote its messages.
        foreach (var node in nodes.Except(_missing.Keys).ToList())
        {
            var cleaned = new StringBuilder();
            foreach (var chunk in Chunks(text))
            {
                var answer = _missing.ContainsKey(node) ? null : await AskAsync(new(node, chunk)).ConfigureAwait(false);
                cleaned.Append(answer ?? chunk);
            }

            text = cleaned.ToString();
        }

        return text;

        async Task<string?> AskAsync(DiagnosticsRequest request)
        {
            try
            {
                return (await client.Ask(endpoint, request).ConfigureAwait(false)).Text;
            }
            catch (OperatorException e)
            {
                lock (_missing)
                    _missing[request.Node] = e.Message;
                return null;
            }
        }
    }

    private async Task<string> OwnPartAsync(HostReport own)
    {
        if (_missing.ContainsKey(settings.Node))
        {
            await own.AddVersionsAndSettingsAsync().ConfigureAwait(false);
            own.Add("log", await own.JournalAsync("akkaha.service").ConfigureAwait(false));
        }

        return own.Finish();
    }
}
