using System.Collections.Immutable;
using System.Net;
using AkkaHa.Cli.Commands.Proxmox;
using AkkaHa.Cli.Import;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Proxmox;
using AkkaHa.Node.Guard;
using AkkaHa.Node.Hocon;
using AkkaHa.Node.Settings;
using AkkaHa.Operator;
using Spectre.Console;

namespace AkkaHa.Cli.Setup;

/// <summary>The part of <c>akkaha setup</c> that reads nodes, links and storages from Proxmox.</summary>
internal static class ProxmoxSetup
{
    private const string SoftdogRisk =
        "This host has only softdog, which is also what Proxmox's HA relies on by default. It is a timer of the kernel "
        + "that it guards: if that kernel hangs in part, a guest can run twice and corrupt its disks.";

    /// <summary>Fills in the answers from Proxmox's configuration. The operator's answers take precedence.</summary>
    public static SetupAnswers Complete(SetupAnswers typed, ProxmoxHost host)
    {
        var view = ProxmoxView.Read(host);
        var file = host.Etc + "/corosync.conf";
        if (!File.Exists(file))
            throw new InvalidOperationException($"{view.Self} is in no Proxmox cluster. Create one first: pvecm create NAME");
        var links = Links(ImportFile.Lines(file));
        var hasSecondLink = typed.Nodes.IsEmpty
            && links.Values.All(each => IPAddress.TryParse(each.ElementAtOrDefault(1), out _));
        var storages = view.Storages.Values.Where(HoldsSharedDisks).ExceptBy(typed.Storages.Keys, storage => storage.Name);
        return typed with
        {
            Nodes = links.ToImmutableSortedDictionary(node => node.Key, node => Bracketed(node.Value[0])).SetItems(typed.Nodes),
            SecondAddresses = links.Where(_ => hasSecondLink).ToImmutableSortedDictionary(n => n.Key, n => n.Value[1]),
            PlatformStorages = storages.ToImmutableSortedDictionary(s => s.Name, s => Settings(s, links.Keys)),
        };
    }

    public static bool AcceptsSoftdog(bool isGiven)
    {
        if (!isGiven && ProxmoxWatchdog.Facts(new ProxmoxHost()) is not { IsSoftware: true })
            return false;
        Console.WriteLine(SoftdogRisk);
        if (isGiven || (Terminal.CanAsk && AnsiConsole.Confirm("Fail over on softdog's timeout, as Proxmox does?", false)))
            return true;
        Console.WriteLine("softdog is not used. To accept it: --softdog, or akkaha.watchdog.proves-with-softdog = on");
        return false;
    }

    public static async Task Run(string file)
    {
        var settings = SettingsReader.ReadFile(file);
        if (!NodeGuard.IsProxmox(settings))
            return;
        var steps = new ProxmoxSteps(isDryRun: false);
        try
        {
            await steps.Run("systemctl", "enable", "--now", "--no-block", "akkaha-proxmox").ConfigureAwait(false);
            var watchdog = new ProxmoxWatchdog(steps.Host, file, steps.Run);
            Console.WriteLine(await watchdog.Take(settings.Watchdog, ProxmoxView.Read(steps.Host)).ConfigureAwait(false));
        }
        catch (InvalidOperationException e)
        {
            Console.WriteLine($"!!  {e.Message} Repeat that step, then run: akkaha proxmox watchdog");
        }
    }

    /// <summary>The addresses of each node in corosync.conf, by link number.</summary>
    public static Dictionary<NodeName, List<string>> Links(IEnumerable<string> lines)
    {
        Dictionary<NodeName, List<string>> nodes = [];
        SortedDictionary<string, string> keys = new(StringComparer.Ordinal);
        foreach (var line in lines.Select(line => line.Split('#')[0].Trim()))
        {
            if (line.Split(':', 2, StringSplitOptions.TrimEntries) is [var key, var value])
                keys[key] = value;
            if (line is not [.., '{' or '}'])
                continue;
            var addresses = keys.Where(each => each.Key is ['r', 'i', 'n', 'g', _, '_', ..]).Select(each => each.Value).ToList();
            if (addresses.Count > 0)
                nodes[new NodeName(keys.GetValueOrDefault("name", addresses[0]))] = addresses;
            keys.Clear();
        }

        return nodes;
    }

    private static string Bracketed(string host) => host.Contains(':', StringComparison.Ordinal) ? $"[{host}]" : host;

    private static bool HoldsSharedDisks(ProxmoxStorage storage) =>
        storage.IsProbed && !ProxmoxFile.IsOn(storage.Property("disable"))
        && ProxmoxFile.List(storage.Property("content") ?? "images").Any(content => content is "images" or "rootdir");

    private static string Settings(ProxmoxStorage storage, IEnumerable<NodeName> nodes)
    {
        var mount = storage.Property("is_mountpoint");
        var (isExternal, keyring) = (storage.Keyring is not null, $"/etc/pve/priv/ceph/{storage.Name}.keyring");
        string?[] settings = storage.Type switch
        {
            "rbd" =>
            [
                "type = rbd", Text("pool", storage.Property("pool") ?? "rbd"), Text("namespace", storage.Property("namespace")),
                Text("user", storage.Property("username") ?? "admin"), Text("keyring", File.Exists(keyring) ? keyring : null),
                isExternal
                    ? List("monitors", ProxmoxFile.List(storage.Property("monhost")!))
                    : Text("config-file", "/etc/pve/ceph.conf"),
            ],
            "lvm" => ["type = lvm, shared = on", Text("path", $"/dev/{storage.Property("vgname")}")],
            "nfs" or "cifs" or "glusterfs" => [$"type = {storage.Type}", Text("path", storage.Root)],
            _ =>
            [
                "type = dir, shared = on", Text("path", storage.Root),
                Text("mount-point", mount is ['/', ..] ? mount : SetupFiles.MountPoint(storage.Root)),
            ],
        };
        var only = ProxmoxFile.List(storage.Property("nodes") ?? "").Intersect(nodes.Select(node => node.Value));
        return string.Join(", ", settings.Append(List("nodes", [.. only])).OfType<string>());
    }

    private static string? Text(string key, string? value) => value is null ? null : $"{key} = {Conversions.Quoted(value)}";

    private static string? List(string key, string[] values) =>
        values.Length == 0 ? null : $"{key} = [{string.Join(", ", values.Select(Conversions.Quoted))}]";
}
