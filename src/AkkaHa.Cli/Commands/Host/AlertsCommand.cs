using System.CommandLine;
using System.Runtime.CompilerServices;
using AkkaHa.Devices.Events;
using AkkaHa.Devices.Processes;
using AkkaHa.Node;
using AkkaHa.Node.Settings;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Commands.Host;

/// <summary><c>akkaha alerts test</c>.</summary>
internal static class AlertsCommand
{
    public static Command Create()
    {
        var config = ConfigOption.Create();
        var test = new Command("test", "Send a test alert from this host through every channel.") { config };
        test.SetAction((parsed, _) => CommandRunner.Run(() => Test(parsed.GetValue(config)!)));
        return new Command("alerts", "Check that alerts arrive.") { test };
    }

    private static async Task<int> Test(FileInfo config)
    {
        var (settings, time) = (SettingsReader.ReadFile(config.FullName), SystemClock.Instance);
        if (settings.Alerts?.Smtp is not null && !RuntimeFeature.IsDynamicCodeSupported)
            throw new DotNetNeededException();
        var channels = new DeviceFactory(time, new ToolRunner(time)).AlertChannels(settings);
        if (channels.Count == 0)
        {
            throw new OperatorException(
                "No alert channel is configured. Set akkaha.alerts.mail, web-hook or command with: akkaha config edit");
        }

        var alert = new StoredEvent(
            0, time.GetUtcNow(), "test", settings.Node.Value, "This is a test alert.", default, "")
        { Cluster = settings.ClusterName };
        var code = ExitCodes.Ok;
        foreach (var (name, channel) in channels)
        {
            var problem = await channel.RaiseAsync(settings.Node, alert).ConfigureAwait(false);
            Console.WriteLine(problem is null ? $"ok  {name}: accepted; check that it arrives" : $"!!  {name}: {problem}");
            code = problem is null ? code : ExitCodes.Failed;
        }

        return code;
    }
}
