using System.CommandLine;
using System.Net.Sockets;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Qemu;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory.Qmp;
using AkkaHa.Node.Settings;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands.Guests;

/// <summary><c>akkaha console</c>: the serial console of a guest on this host. It needs no daemon.</summary>
internal static class ConsoleCommand
{
    public static Command Create()
    {
        var (guest, config) = (ResourceCommands.Id(), ConfigOption.Create());
        var command = new Command("console", "Open the serial console of a qemu guest on this host. Ctrl+] closes it.")
        {
            guest,
            config,
        };
        command.SetAction((parsed, stop) => CommandRunner.Run(() =>
        {
            var file = parsed.GetValue(config)!;
            GuestNames.Use(() => NodeEndpoint.Of(SettingsReader.ReadFile(file.FullName)));
            return Open(Input.Resource(parsed.GetValue(guest)!), file, stop);
        }));
        return command;
    }

    private static async Task<int> Open(ResourceId id, FileInfo config, CancellationToken stop)
    {
        var settings = SettingsReader.ReadFile(config.FullName);
        var files = new GuestFiles(settings.Hypervisor.RunDirectory, VmDefinition.NameOf(id));
        using var console = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await console.ConnectAsync(new UnixDomainSocketEndPoint(files.Console), stop).ConfigureAwait(false);
        }
        catch (SocketException e)
        {
            throw new OperatorException(e.SocketErrorCode switch
            {
                SocketError.AccessDenied => $"The console of {id} needs root: sudo akkaha console {id}",
                SocketError.WouldBlock => $"The console of {id} is in use. Close the other sessions first.",
                _ => await WhyAbsent(id, settings).ConfigureAwait(false),
            });
        }

        Console.Error.WriteLine($"Connected to {id}. Ctrl+] closes the console.");
        var hasLeft = await SerialConsole.AttachAsync(console, stop).ConfigureAwait(false);
        Console.Error.WriteLine(hasLeft ? "" : $"\n{id} has stopped or migrated.");
        return ExitCodes.Ok;
    }

    private static async Task<string> WhyAbsent(ResourceId id, NodeSettings settings)
    {
        var endpoint = NodeEndpoint.Of(settings);
        await using var client = OperatorClient.Start(endpoint);
        var status = await client.Ask(endpoint, StatusRequest.Instance).ConfigureAwait(false);
        return status.Resources.FirstOrDefault(resource => resource.Id == id) switch
        {
            null => $"There is no guest {id}. 'akkaha status' lists the guests.",
            { Actual: not ("started" or "migrating" or "stopping") } => $"{id} is not running: akkaha explain {id}",
            { Node: { } node } when node != settings.Node => $"{id} runs on {node}: ssh -t {node} akkaha console {id}",
            _ => $"{id} has no console here. For a libvirt guest, use 'virsh console'. "
                + "A qemu guest that an earlier version started gets one when it is migrated or restarted.",
        };
    }
}
