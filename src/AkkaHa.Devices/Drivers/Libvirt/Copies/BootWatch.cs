using System.Text.Json.Nodes;
using AkkaHa.Core.Model.Drills;
using AkkaHa.Devices.Drivers.Libvirt.Domains;
using AkkaHa.Devices.Drivers.Rehearsals;

namespace AkkaHa.Devices.Drivers.Libvirt.Copies;

/// <summary>Resumes a copy, waits for its guest agent, and keeps the last picture of its screen.</summary>
internal sealed class BootWatch(
    string name, RehearsalVirsh virsh, LibvirtFiles files, Workspace workspace, TimeProvider time)
{
    private const int MaxScreenshotBytes = 16 << 20;

    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(500);

    // A copy that powers itself off takes its screen with it.
    private static readonly TimeSpan ScreenshotInterval = TimeSpan.FromSeconds(5);

    // Long enough for most guests to show a login prompt.
    private static readonly TimeSpan LimitWithoutAgent = TimeSpan.FromMinutes(1);

    private byte[]? _screenshot;

    /// <summary>Returns null once the copy has exited.</summary>
    public required Func<int?> ProcessId { get; init; }

    public async Task<RehearsalOutcome> RunAsync(CopyBoot boot)
    {
        var file = $"{files.PrivateDirectory(name)}/screen.png";
        var outcome = await AwaitAgentAsync(boot, file).ConfigureAwait(false);
        await TakeScreenshotAsync(file).ConfigureAwait(false);
        if (_screenshot is not null)
            boot.SaveScreenshot(_screenshot);
        return outcome with { HasRun = true, HasScreenshot = _screenshot is not null };
    }

    private async Task<RehearsalOutcome> AwaitAgentAsync(CopyBoot boot, string screenshotFile)
    {
        var limit = boot.Disks.HasAgent || boot.Timeout < LimitWithoutAgent ? boot.Timeout : LimitWithoutAgent;
        var (began, screenshotDue) = (time.GetTimestamp(), TimeSpan.Zero);
        await virsh.Client.RunAsync(["resume", name]).ConfigureAwait(false);
        while (time.GetElapsedTime(began) < limit)
        {
            await workspace.PauseAsync(Poll).ConfigureAwait(false);
            if (ProcessId() is null)
                return RehearsalOutcome.Failure($"the copy exited after {time.GetElapsedTime(began).TotalSeconds:0} s");
            if (await SucceedsAsync("qemu-agent-command", new() { ["execute"] = "guest-ping" }).ConfigureAwait(false))
                return new(RehearsalVerdict.Passed) { Boot = time.GetElapsedTime(began) };
            if (time.GetElapsedTime(began) >= screenshotDue)
            {
                screenshotDue += ScreenshotInterval;
                await TakeScreenshotAsync(screenshotFile).ConfigureAwait(false);
            }
        }

        return boot.Disks.HasAgent
            ? RehearsalOutcome.Failure($"the copy's guest agent did not answer within {limit.TotalSeconds:0} s")
            : new(RehearsalVerdict.NotVerified, "the guest runs no agent that could confirm the boot");
    }

    // 'virsh screenshot' writes PPM on Debian 12, which browsers cannot show.
    private async Task TakeScreenshotAsync(string path)
    {
        var arguments = new JsonObject { ["filename"] = path, ["format"] = "png" };
        var command = new JsonObject { ["execute"] = "screendump", ["arguments"] = arguments };
        if (await SucceedsAsync("qemu-monitor-command", command).ConfigureAwait(false)
            && new FileInfo(
                files.Local(path)) is { Exists: true, LinkTarget: null, Length: > 0 and < MaxScreenshotBytes } file
            && await File.ReadAllBytesAsync(file.FullName).ConfigureAwait(false) is [0x89, (byte)'P', ..] png)
            _screenshot = png;
    }

    private async Task<bool> SucceedsAsync(string channel, JsonObject command) =>
        await virsh.Client.TryAsync([channel, name, command.ToJsonString()]).ConfigureAwait(false) is { Problem: null };
}
