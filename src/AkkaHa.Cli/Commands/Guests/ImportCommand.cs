using System.Collections.Immutable;
using System.CommandLine;
using System.Globalization;
using System.Security.Cryptography;
using AkkaHa.Cli.Import;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Drivers.Proxmox;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands.Guests;

/// <summary>
/// <c>akkaha import FILE</c>: converts a Proxmox guest into a highly available guest outside Proxmox.
/// </summary>
internal static class ImportCommand
{
    public static Command Create()
    {
        var file = new Argument<FileInfo>("file")
        {
            Description = "The guest's configuration file, such as /etc/pve/qemu-server/100.conf.",
        };
        var storages = new Option<FileInfo>("--storages")
        {
            Description = "Proxmox's storage configuration file.",
            DefaultValueFactory = _ => new FileInfo("/etc/pve/storage.cfg"),
        };
        var ha = new Option<DirectoryInfo?>("--ha")
        {
            Description = "Proxmox's HA configuration directory. Default: 'ha' next to the storage configuration.",
        };
        var without = new Option<string[]>("--without") { Description = "Configuration keys to skip, such as usb0." };
        var id = new Option<string?>("--id")
        {
            Description = "The resource ID. Default: the number in the file name.",
        };
        var state = new Option<string>("--state")
        {
            Description = "started, stopped, disabled or ignored.",
            DefaultValueFactory = _ => "stopped",
        };
        var force = OperatorCommand.ForceOption();
        const string Description = "Take a stopped guest out of Proxmox. To keep it in Proxmox, use 'akkaha add'.";
        return OperatorCommand.Create(
            "import", Description, [file], [storages, ha, without, id, state, force], parsed =>
        {
            var list = parsed.GetValue(storages)!;
            var settings = parsed.GetValue(ha)?.FullName ?? HaDirectory(list, parsed.GetValue(file)!);
            var skipped = (parsed.GetValue(without) ?? []).SelectMany(ProxmoxFile.List).ToList();
            var guest = Read(parsed.GetValue(file)!, list, settings, skipped, parsed.GetValue(id));
            var requested = Input.Requested(parsed.GetValue(state)!);
            return async (client, endpoint, _) =>
            {
                foreach (var note in guest.Notes)
                    Console.WriteLine(note);
                var existing = await client.Resources(endpoint, null).ConfigureAwait(false);
                if (guest.Group is { } group)
                    await PutGroup(client, endpoint, group, existing.Groups).ConfigureAwait(false);
                var add = new AddResource(guest.Definition, requested);
                await OperatorCommand.Commit(client, endpoint, add, parsed.GetValue(force)).ConfigureAwait(false);
                await MissingDisks.Warn(client, endpoint, guest.Definition.Id).ConfigureAwait(false);
                ImmutableSortedSet<ResourceId> managed = [.. existing.Resources.Select(r => r.Id), guest.Definition.Id];
                foreach (var rule in guest.Rules)
                    await PutRule(client, endpoint, rule, existing.Rules, managed).ConfigureAwait(false);
                foreach (var (key, value) in ResourceText.Hardware(guest.Definition))
                    Console.WriteLine($"{key}: {value}");
                var original = Path.GetFileNameWithoutExtension(parsed.GetValue(file)!.Name);
                Console.WriteLine("Lock the original, so that Proxmox neither starts it nor deletes its disks: "
                    + $"qm set {(original.All(char.IsAsciiDigit) ? original : "VMID")} --protection 1 --lock migrate");
                return ExitCodes.Ok;
            };
        });
    }

    // On a Proxmox host it is next to storage.cfg. A copy may be near the guest's file instead.
    private static string HaDirectory(FileInfo storages, FileInfo guest) =>
        new[] { storages.DirectoryName, guest.DirectoryName, guest.Directory?.Parent?.FullName }
            .OfType<string>().Select(directory => Path.Combine(directory, "ha")).FirstOrDefault(Directory.Exists) ?? "/etc/pve/ha";

    // An existing group is left unchanged, since an operator may have edited it.
    private static async Task PutGroup(
        OperatorClient client, NodeEndpoint endpoint, ResourceGroup group, ImmutableList<ResourceGroup> existing)
    {
        var status = await client.Ask(endpoint, StatusRequest.Instance).ConfigureAwait(false);
        var nodes = status.Nodes.Select(n => n.Name).ToHashSet();
        var unknown = group.Nodes.Keys.Where(n => !nodes.Contains(n)).ToList();
        if (unknown.Count > 0 && unknown.Count < group.Nodes.Count)
        {
            await Console.Out.WriteLineAsync(
                $"group {group.Name}: skipped nodes that are not in this cluster: {string.Join(", ", unknown)}.")
                .ConfigureAwait(false);
            var left = group.Nodes.RemoveRange(unknown);
            group = group with { Nodes = left.ToImmutableSortedDictionary(n => n.Key, n => n.Value - left.Values.Min()) };
        }

        if (existing.Find(g => g.Name == group.Name) is not { } known)
            await OperatorCommand.Commit(client, endpoint, new PutGroup(group) { AllowOffline = true }).ConfigureAwait(false);
        else if (!known.IsSameAs(group))
            await Console.Out.WriteLineAsync(
                $"group {group.Name}: already exists as {known.Describe()} and is unchanged; "
                + $"Proxmox has {group.Describe()}.").ConfigureAwait(false);
    }

    // A rule includes only the guests imported so far, and grows with each import.
    private static async Task PutRule(
        OperatorClient client, NodeEndpoint endpoint, AffinityRule rule, ImmutableList<AffinityRule> existing,
        ImmutableSortedSet<ResourceId> resources)
    {
        var known = existing.Find(r => r.Name == rule.Name);
        var missing = rule.Resources.Except(resources);
        var now = rule with { Resources = rule.Resources.Intersect(resources) };
        if (!missing.IsEmpty)
        {
            await Console.Out.WriteLineAsync(
                $"rule {rule.Name}: {string.Join(", ", missing)} will be added to the rule when imported.")
                .ConfigureAwait(false);
        }
        if (now.Resources.Count < 2 || known?.IsSameAs(now) == true)
            return;
        if (known is not null)
            await OperatorCommand.Commit(client, endpoint, new RemoveAffinity(rule.Name)).ConfigureAwait(false);
        await OperatorCommand.Commit(client, endpoint, new PutAffinity(now)).ConfigureAwait(false);
    }

    private static ImportedGuest Read(FileInfo file, FileInfo storages, string ha, List<string> without, string? id)
    {
        var number = Path.GetFileNameWithoutExtension(file.Name);
        var resource = id is not null ? ResourceId.Parse(id)
            : int.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var vm) && vm > 0 ? ResourceId.Vm(vm)
            : throw new FormatException($"The name of {file} is not a VM number: expected --id vm:N.");
        return ProxmoxGuest.Read(
            resource, new Guid(RandomNumberGenerator.GetBytes(16)), ImportFile.Lines(file.FullName),
            ProxmoxFile.Storages(ImportFile.Lines(storages.FullName)), ProxmoxHa.Read(ha), without);
    }
}
