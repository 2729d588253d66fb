using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Drills;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Host.Rehearsals;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Inventory.Qmp;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Qemu;

/// <summary>Has QEMU build a guest's machine with empty disks, and quit before it runs an instruction.</summary>
internal sealed class QemuRehearsal(QemuSettings settings, IToolRunner tools)
{
    private static readonly TimeSpan ShareTimeout = TimeSpan.FromSeconds(30);

    // The scratch directory may not support direct I/O.
    private readonly QemuProgram _program = new(settings with { AllowHostCache = true }, tools);

    public async Task<RehearsalOutcome> RunAsync(VmDefinition guest, Workspace workspace)
    {
        await _program.DetectAsync(workspace.Ended).ConfigureAwait(false);
        if ((_program.Refusal(guest) ?? await MissingDiskAsync(guest, workspace).ConfigureAwait(false)) is { } refusal)
            return RehearsalOutcome.Failure(refusal.TrimEnd('.'));
        workspace.ClaimMemory(guest.MemoryMib);
        var copy = await CopyOfAsync(guest, workspace).ConfigureAwait(false);
        var files = new GuestFiles(workspace.Root, "copy");
        if (files.Problem is not null)
            throw new IOException("akkaha.rehearsal.directory is too long for QEMU's sockets");

        // QEMU reads its monitor only once the machine is built.
        string[] arguments = [.. _program.Command(copy, files).Arguments, "-monitor", "stdio"];
        arguments[Array.IndexOf(arguments, "-name") + 1] = RehearsalCopy.NameOn(settings.Node);
        var command = new ToolCommand(settings.Program, arguments, guest.StartLimit()) { Input = "quit\n" };
        var result = await workspace.RunAsync(command, workspace.Ended).ConfigureAwait(false);
        var outcome = result switch
        {
            { Succeeded: true } => new(RehearsalVerdict.Passed) { Start = result.Elapsed },
            { TimedOut: true } => RehearsalOutcome.Failure($"it {StartErrors.Overdue(guest.Id, command.Timeout)}"),
            _ => RehearsalOutcome.Failure($"QEMU {result.Exit}: {result.Error.ReplaceLineEndings(" ").Trim()}"),
        };
        return outcome.Without(copy.ExtraArguments.Count < guest.ExtraArguments.Count ? ["extra QEMU arguments"] : []);
    }

    // Volumes are activated only for a start. Their storage's probe covers them, and network disks too.
    private static bool IsFile(string path) =>
        path.StartsWith('/') && !path.StartsWith("/dev/", StringComparison.Ordinal);

    private async Task<string?> MissingDiskAsync(VmDefinition guest, Workspace workspace)
    {
        foreach (var path in guest.Disks.Select(disk => disk.Path).Append(guest.Firmware?.Variables ?? "").Where(IsFile))
        {
            // In another process, because a share may hang.
            var test = await tools.RunAsync(new("test", ["-r", path], ShareTimeout), workspace.Ended)
                .ConfigureAwait(false);
            if (!test.Succeeded)
                return $"{settings.Node} cannot read its disk {path}";
        }

        return null;
    }

    private async Task<VmDefinition> CopyOfAsync(VmDefinition guest, Workspace workspace)
    {
        string? variables = null;
        if (guest.Firmware?.Variables is { } real && IsFile(real))
            await workspace.RequireAsync("cp", [real, variables = workspace.NewFile("nvram")]).ConfigureAwait(false);
        return guest with
        {
            Uuid = RehearsalCopy.UuidOn(settings.Node),
            Disks = [.. guest.Disks.Select(EmptyDisk)],
            Firmware = guest.Firmware is { Code: var code } ? (code, variables) : null,
            Nics = [.. guest.Nics.Select(nic => nic with { Bridge = NicDefinition.UserNetwork })],
            ExtraArguments = RehearsalCopy.Harmless(guest.ExtraArguments),
        };

        VmDisk EmptyDisk(VmDisk disk, int index)
        {
            using var file = File.OpenWrite(workspace.NewFile($"disk{index}.raw"));
            file.SetLength(RehearsalCopy.EmptyDiskBytes);
            return new(file.Name) { Bus = disk.Bus, Options = DeviceOptions.OfDevice(disk.Options).TrimStart(',') };
        }
    }
}
