using System.Text.Json.Nodes;
using AkkaHa.Core.Model.Drills;

namespace AkkaHa.Devices.Host.Rehearsals;

/// <summary>A copy that its driver has created paused.</summary>
internal interface IPausedCopy
{
    bool IsAlive { get; }

    /// <summary>A file that the copy's QEMU may write, by its path for QEMU and its path for this process.</summary>
    (string ForQemu, string Local) ScreenFile { get; }

    Task ResumeAsync();

    Task<bool> PingAgentAsync();

    /// <summary>Runs a QMP command, and returns whether it has succeeded.</summary>
    Task<bool> TryAsync(string command, JsonObject arguments);
}

/// <summary>Resumes a copy, waits for its guest agent, and keeps the last picture of its screen.</summary>
internal sealed class BootWatch(IPausedCopy copy, Workspace workspace, TimeProvider time)
{
    private const int MaxScreenshotBytes = 16 << 20;

    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(500);

    // A copy that powers itself off takes its screen with it.
    private static readonly TimeSpan ScreenshotInterval = TimeSpan.FromSeconds(5);

    // Long enough for most guests to show a login prompt.
    private static readonly TimeSpan LimitWithoutAgent = TimeSpan.FromMinutes(1);

    private byte[]? _screenshot;

    public async Task<RehearsalOutcome> RunAsync(CopyBoot boot)
    {
        var outcome = await AwaitAgentAsync(boot).ConfigureAwait(false);
        await TakeScreenshotAsync().ConfigureAwait(false);
        if (_screenshot is not null)
            boot.SaveScreenshot(_screenshot);
        return outcome with { HasRun = true, HasScreenshot = _screenshot is not null };
    }

    private async Task<RehearsalOutcome> AwaitAgentAsync(CopyBoot boot)
    {
        var limit = boot.Disks.HasAgent || boot.Timeout < LimitWithoutAgent ? boot.Timeout : LimitWithoutAgent;
        var (began, screenshotDue) = (time.GetTimestamp(), TimeSpan.Zero);
        await copy.ResumeAsync().ConfigureAwait(false);
        while (time.GetElapsedTime(began) < limit)
        {
            await workspace.PauseAsync(Poll).ConfigureAwait(false);
            if (!copy.IsAlive)
                return RehearsalOutcome.Failure($"the copy exited after {time.GetElapsedTime(began).TotalSeconds:0} s");
            if (await copy.PingAgentAsync().ConfigureAwait(false))
                return new(RehearsalVerdict.Passed) { Boot = time.GetElapsedTime(began) };
            if (time.GetElapsedTime(began) >= screenshotDue)
            {
                screenshotDue += ScreenshotInterval;
                await TakeScreenshotAsync().ConfigureAwait(false);
            }
        }

        return boot.Disks.HasAgent
            ? RehearsalOutcome.Failure($"the copy's guest agent did not answer within {limit.TotalSeconds:0} s")
            : new(RehearsalVerdict.NotVerified, "the guest runs no agent that could confirm the boot");
    }

    // 'virsh screenshot' writes PPM on Debian 12, which browsers cannot show.
    private async Task TakeScreenshotAsync()
    {
        var (path, local) = copy.ScreenFile;
        if (await copy.TryAsync("screendump", new() { ["filename"] = path, ["format"] = "png" }).ConfigureAwait(false)
            && new FileInfo(local) is { Exists: true, LinkTarget: null, Length: > 0 and < MaxScreenshotBytes }
            && await File.ReadAllBytesAsync(local).ConfigureAwait(false) is [0x89, (byte)'P', ..] png)
            _screenshot = png;
    }
}
