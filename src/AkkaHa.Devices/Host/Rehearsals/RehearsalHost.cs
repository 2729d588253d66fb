using System.Net;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Drills;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Host.Rehearsals;

/// <summary>Runs one rehearsal job at a time with the guest's driver, and keeps the screenshots.</summary>
internal sealed class RehearsalHost(
    NodeName node, IHypervisor drivers, string directory, IToolRunner tools, TimeProvider time) : IRehearsalHost
{
    private const int ScreenshotsPerGuest = 10;

    private static readonly TimeSpan CleanupTimeout = TimeSpan.FromMinutes(1);

    private readonly Lock _ordering = new();
    private Task _previous = Task.CompletedTask;
    private volatile Workspace? _copy;

    public required Func<RehearsalSettings> Settings { get; init; }

    /// <summary>This node's address for exports.</summary>
    public required Func<string> Address { get; init; }

    /// <summary>Returns null if the node has no certificate.</summary>
    public required Func<MutualTls?> Tls { get; init; }

    /// <summary>Removes, in the background, what a rehearsal of an earlier daemon has left.</summary>
    public void Recover() => _previous = RecoverAsync();

    /// <summary>Gives a real guest the memory that a copy holds.</summary>
    public Task YieldAsync(ResourceId to, CancellationToken cancellationToken) =>
        _copy?.YieldAsync($"{node} is needed for {to}", cancellationToken) ?? Task.CompletedTask;

    public Task<RehearsalOutcome> RunAsync(
        RehearsalJob job, VmDefinition guest, Action<DiskExport> onExported, CancellationToken cancellationToken)
    {
        lock (_ordering)
        {
            var run = RunAfterAsync(_previous);
            _previous = Task.WhenAll(_previous, run);
            return run;
        }

        async Task<RehearsalOutcome> RunAfterAsync(Task previous)
        {
            await previous.WaitAsync(CleanupTimeout, time, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.ForceYielding | ConfigureAwaitOptions.SuppressThrowing);
            if (!previous.IsCompleted)
                return RehearsalOutcome.Skipped($"{node} is still cleaning up after an earlier rehearsal");
            var name = guest.Driver?.Name ?? drivers.Kind;
            if (DriverSet.Members(drivers).FirstOrDefault(each => each.Kind == name) is not IRehearsalDriver driver)
                return RehearsalOutcome.Skipped($"the driver {name} cannot rehearse");
            return await InWorkspaceAsync(
                workspace => job.Role == RehearsalRole.Export
                    ? ExportAsync(driver, guest, workspace, onExported)
                    : RunCopyAsync(driver, guest, workspace, job),
                cancellationToken).ConfigureAwait(false);
        }
    }

    public async Task<byte[]> ScreenshotAsync(RehearsalId id)
    {
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        return await File.ReadAllBytesAsync(ScreenshotFile(id)).ConfigureAwait(false);
    }

    private async Task RecoverAsync()
    {
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        await Janitor.FinishAll(directory).ConfigureAwait(false);
    }

    private async Task<RehearsalOutcome> InWorkspaceAsync(
        Func<Workspace, Task<RehearsalOutcome>> work, CancellationToken cancellationToken)
    {
        Workspace? workspace = null;
        try
        {
            workspace = new Workspace(node, Settings(), directory, tools, time);
            using var cancellation = cancellationToken.Register(() => workspace.End("the CRM has ended it"));
            var outcome = await work(workspace).ConfigureAwait(false);
            var hasPassed = outcome.Verdict == RehearsalVerdict.Passed;
            return !hasPassed && workspace.ReasonToEnd() is { } why ? RehearsalOutcome.Skipped(why) : outcome;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return RehearsalOutcome.Skipped(workspace?.ReasonToEnd() ?? e.Message);
        }
        finally
        {
            workspace?.Dispose();
            await (workspace?.Removed ?? Task.CompletedTask).ConfigureAwait(false);
            _copy = null;
            // In case someone has killed the janitor.
            await Janitor.FinishAll(directory).ConfigureAwait(false);
        }
    }

    private async Task<RehearsalOutcome> ExportAsync(
        IRehearsalDriver driver, VmDefinition guest, Workspace workspace, Action<DiskExport> onExported)
    {
        var tunnel = driver.NeedsTunnel ? TunnelIn(workspace) : null;
        var address = (await Dns.GetHostAddressesAsync(Address(), workspace.Ended).ConfigureAwait(false))[0];
        var local = await driver.ExportAsync(guest, workspace).ConfigureAwait(false);
        onExported(new($"{address}", tunnel?.Serve(address, local.Socket!) ?? 0, local.Sizes, local.HasAgent));
        await workspace.PauseAsync(Timeout.InfiniteTimeSpan).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return RehearsalOutcome.Skipped(workspace.ReasonToEnd()!);
    }

    private Task<RehearsalOutcome> RunCopyAsync(
        IRehearsalDriver driver, VmDefinition guest, Workspace workspace, RehearsalJob job)
    {
        _copy = workspace;
        var boot = job.Disks is { } disks
            ? new CopyBoot(disks, () => TunnelIn(workspace), job.BootTimeout, png => SaveScreenshot(job.Id, png))
            : null;
        return driver.RunCopyAsync(guest, workspace, boot);
    }

    private DiskTunnel TunnelIn(Workspace workspace) =>
        new(Tls() ?? throw new IOException("disks cross the network only with akkaha.tls"), workspace);

    private string ScreenshotFile(RehearsalId id) =>
        Path.Combine(directory, $"{VmDefinition.NameOf(id.Guest)}.{id.Run}.png");

    private void SaveScreenshot(RehearsalId id, byte[] png)
    {
        AtomicFile.Write(ScreenshotFile(id), png, FileStyle.GuestState);
        var files = Directory.GetFiles(directory, $"{VmDefinition.NameOf(id.Guest)}.*.png");
        foreach (var old in files.OrderByDescending(File.GetLastWriteTimeUtc).Skip(ScreenshotsPerGuest))
            File.Delete(old);
    }
}
