using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Credentials;
using AkkaHa.Core.State.Drills;

namespace AkkaHa.Core.Decisions.Crm;

/// <summary>
/// Bounds what commands can add to the state. This is checked before a proposal and not by the state machine, so
/// longer values that are stored already stay valid.
/// </summary>
internal static class InputLimits
{
    public const int MaxName = 255;
    public const int MaxText = 4096;
    public const int MaxItems = 256;
    public const int MaxGuestText = 65_536;
    public const int MaxEntries = 10_000;

    private sealed record Field(string Name, string? Value, int MaxLength = MaxName);

    public static string? Refusal(ClusterState state, LogCommand command) => command switch
    {
        AddResource c => OfGuest(c.Definition, null)
            ?? OfCount("guests", state.Resources.Count, state.Resources.ContainsKey(c.Definition.Id)),
        // An update that a node has read from its platform is a fact, so it is recorded even beyond the limits.
        SetResource c when DriverRefusals.IsUpdate(state, c) => null,
        SetResource c => OfGuest(c.Definition, state.Resources.GetValueOrDefault(c.Definition.Id)?.Definition),
        PutGroup c => OfCount("groups", state.Groups.Count, state.Groups.ContainsKey(c.Group.Name)),
        PutAffinity c => OfCount("rules", state.Affinity.Count, state.Affinity.Find(c.Rule.Name) is not null),
        CreateToken => OfCount("tokens", state.Credentials.Tokens.Count, isKnown: false),
        RevokeCertificate => OfCount("revocations", state.Credentials.Revocations.Count, isKnown: false),
        SetArmed c => OfReason(c.Why),
        SwitchPower c => OfReason(c.Why),
        StopDrill c => OfReason(c.Why),
        StopRolling c => OfReason(c.Why),
        MoveResource c => OfReason(c.Why),
        BeginRolling c => Of(new("The command", c.Command)),
        MuteProblems c => Of(new("The subject", c.Subject)),
        ScheduleDrill c => Of(new("The schedule", c.Schedule.Cron)),
        ScheduleRehearsal c => Of(new("The schedule", c.Schedule.Cron)),
        _ => null,
    };

    private static string? OfReason(string why) => Of(new("The reason", why, MaxText));

    private static string? OfCount(string what, int count, bool isKnown) =>
        isKnown || count < MaxEntries ? null : $"The cluster has reached its limit of {MaxEntries} {what}.";

    private static string? Of(Field field, bool mayHaveControls = false) =>
        field.Value?.Length > field.MaxLength ? $"{field.Name} is longer than {field.MaxLength} characters."
        : mayHaveControls || Printable.Is(field.Value ?? "") ? null
        : $"{field.Name} has a line break or another control character.";

    private static string? OfGuest(ResourceDefinition guest, ResourceDefinition? before)
    {
        (string Name, Func<ResourceDefinition, int> Of, int Max)[] sizes =
        [
            ("disks", d => d.Disks.Count, MaxItems),
            ("NICs", d => d.Hardware.Nics.Count, MaxItems),
            ("extra arguments", d => d.Hardware.ExtraArguments.Count, MaxItems),
            ("dependencies", d => d.After.Count, MaxItems),
            ("characters of text", d => Fields(d).Sum(field => field.Value?.Length ?? 0), MaxGuestText),
        ];
        var known = before is null ? [] : Fields(before).ToHashSet();
        // A platform's guest keeps the name that it has there, so that it can still be protected.
        var isFollowed = guest.Driver is { IsFollowed: true };
        var problems = Fields(guest).Where(field => !known.Contains(field)).Select(field => Of(field, isFollowed))
            .Concat(
                from size in sizes
                where size.Of(guest) > Math.Max(size.Max, before is null ? 0 : size.Of(before))
                select $"it has more than {size.Max} {size.Name}.");
        return problems.OfType<string>().FirstOrDefault() is { } problem ? $"{guest.Id}: {problem}" : null;
    }

    private static IEnumerable<Field> Fields(ResourceDefinition guest) =>
    [
        new("its name", guest.Name),
        new("its driver", guest.Driver?.Name),
        new("its health check", guest.Health?.Target, MaxText),
        new("its firmware", guest.Hardware.Firmware?.Code, MaxText),
        new("its machine type", guest.Hardware.Machine),
        new("its CPU model", guest.Hardware.Cpu, MaxText),
        new("its SCSI controller", guest.Hardware.ScsiController),
        new("its display", guest.Hardware.Display),
        .. guest.Hardware.ExtraArguments.Select(argument => new Field("an extra argument", argument, MaxText)),
        .. guest.AllDisks.SelectMany(disk => (Field[])
        [
            new("a disk's storage", disk.Storage),
            new("a disk's path", disk.Path, MaxText),
            new("a disk's list of options", disk.Options, MaxText),
        ]),
        .. guest.Hardware.Nics.SelectMany(nic => (Field[])
        [
            new("a NIC's bridge", nic.Bridge),
            new("a NIC's MAC address", nic.Mac),
            new("a NIC's model", nic.Model),
            new("a NIC's list of options", nic.Options, MaxText),
        ]),
    ];
}
