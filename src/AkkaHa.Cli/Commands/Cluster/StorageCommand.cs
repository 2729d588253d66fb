using System.CommandLine;
using System.Globalization;
using AkkaHa.Devices.Storage.Heartbeats;
using AkkaHa.Node.Answers;
using AkkaHa.Node.Hocon;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;
using Spectre.Console;

namespace AkkaHa.Cli.Commands.Cluster;

/// <summary><c>akkaha storage status | format-heartbeat</c>.</summary>
internal static class StorageCommand
{
    private const double GibiByte = 1024.0 * 1024 * 1024;

    private static readonly Option<bool> _json = JsonOption.Create();

    public static Command Create() =>
        new("storage", "Check that every node can reach its storages.") { Status(), FormatHeartbeat() };

    private static Command FormatHeartbeat()
    {
        var device = new Argument<string>("device") { Description = "An empty LUN or active logical volume." };
        var command = new Command("format-heartbeat", "Prepare a shared disk for the storage heartbeat.") { device };
        command.SetAction((parsed, _) => CommandRunner.Run(async () =>
        {
            var path = Path.GetFullPath(parsed.GetValue(device)!);
            await HeartbeatFormatter.FormatAsync(path, SystemClock.Instance).ConfigureAwait(false);
            Console.WriteLine($"{path} is formatted. With 'akkaha config edit', set:");
            Console.WriteLine($"  akkaha.fencing.heartbeat-disk = {Conversions.Quoted(path)}");
            return ExitCodes.Ok;
        }));
        return command;
    }

    private static Command Status() => OperatorCommand.Create(
        "status", "Show each storage's status on each node. Exit code 1 if one is unreachable.", [], [_json],
        parsed => async (client, endpoint, stop) =>
        {
            var report = await client.Ask(endpoint, StorageStatusRequest.Instance).ConfigureAwait(false);
            if (parsed.GetValue(_json))
            {
                await JsonOption.Write(StatusAnswers.Of(report)).ConfigureAwait(false);
                return report.Silent.IsEmpty && report.Storages.All(s => s.IsAvailable == true)
                    ? ExitCodes.Ok : ExitCodes.Failed;
            }

            if (report.Storages.IsEmpty && report.Silent.IsEmpty)
            {
                Console.WriteLine(
                    "No storage is configured in akkaha.storage. "
                    + "Guests cannot fail over with files or devices. Run: akkaha config edit");
                return ExitCodes.Ok;
            }

            var table = CommandRunner.Table("storage", "node", "type", "shared", "available", "latency", "used");
            foreach (var s in report.Storages.OrderBy(s => s.Storage, StringComparer.Ordinal).ThenBy(s => s.Node))
                table.AddText(
                    s.Storage, s.Node.Value, s.Type, s.IsShared ? "yes" : "no", Available(s), Latency(s), Used(s));
            AnsiConsole.Console.Write(table);
            AnsiConsole.Console.WriteRemarks(
                report.Storages.Select(s => ($"last error of {s.Storage} on {s.Node}", s.LastError)));
            foreach (var node in report.Silent)
                Console.WriteLine($"{node} does not answer");
            return report.Silent.IsEmpty && report.Storages.All(s => s.IsAvailable == true) ? ExitCodes.Ok : ExitCodes.Failed;
        });

    private static string Available(StorageStatus status) =>
        status.IsAvailable switch { true => "yes", false => "NO", null => "not probed yet" };

    private static string Latency(StorageStatus status) =>
        status.Latency is { } latency ? string.Create(CultureInfo.InvariantCulture, $"{latency.TotalMilliseconds:0.#} ms") : "-";

    private static string Used(StorageStatus status) => status is { UsedBytes: { } used, TotalBytes: > 0 and { } total }
        ? string.Create(
            CultureInfo.InvariantCulture,
            $"{used / GibiByte:0.#} of {total / GibiByte:0.#} GiB ({100.0 * used / total:0} %)")
        : "-";
}
