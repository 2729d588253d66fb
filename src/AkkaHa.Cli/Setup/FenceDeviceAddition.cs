using System.Collections.Immutable;
using System.Text;
using AkkaHa.Cli.Commands.Cluster;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Node.Reload;
using AkkaHa.Node.Settings;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Setup;

/// <summary><c>akkaha setup --bmc</c> in a running cluster: adds and tests the first BMC or plug of nodes.</summary>
internal sealed class FenceDeviceAddition(SetupFiles files, BmcLogin login)
{
    public async Task<int> RunAsync(string[] typed, string option, CancellationToken stop)
    {
        var settings = SettingsReader.ReadFile(files.Node);
        var addresses = SetupBmc.Addresses(typed, option, settings.Nodes.Keys);
        if (addresses.IsEmpty)
            throw new FormatException($"{option}: expected NAME=ADDRESS, for example pve1=10.0.1.1.");
        if (addresses.Keys.Where(settings.FenceLevels.ContainsKey).ToList() is [var fenced, ..])
            throw new OperatorException($"{fenced} has a fence device already. To change it, run: akkaha config edit");

        var endpoint = NodeEndpoint.Of(settings);
        await using var client = OperatorClient.Start(endpoint);
        var shown = await client.Ask(endpoint, new ShowConfig()).ConfigureAwait(false);
        var (devices, password) = await login.RunAsync(addresses, FileFor).ConfigureAwait(false);
        foreach (var device in devices)
            device.Print(Console.Out);
        ImmutableArray<byte> secret = [.. Encoding.UTF8.GetBytes(password!)];
        var change = new ChangeConfig
        {
            Text = $"{shown.Text.TrimEnd()}{string.Concat(devices.Select(device => device.Entries()))}\n",
            Secrets = [new(ConfigFiles.SecretPrefix + Path.GetFileName(devices[0].PasswordFile), secret)],
            BasedOn = shown.Revision,
        };
        var result = ConfigCommand.Print(await client.Ask(endpoint, change).ConfigureAwait(false), Console.Out);
        string[] test = [Environment.ProcessPath!, "fence", "test", "--config", files.Node];
        return result == ExitCodes.Ok ? await FirstStart.RunProcess(test, stop).ConfigureAwait(false) : result;
    }

    // Other devices may use the usual file, with another password.
    private string FileFor(string password) =>
        Enumerable.InfiniteSequence(2, 1).Select(number => FormattableString.Invariant($"{files.BmcPassword}-{number}"))
            .Prepend(files.BmcPassword).First(file => !File.Exists(file) || SecretFile.Read(file) == password);
}
