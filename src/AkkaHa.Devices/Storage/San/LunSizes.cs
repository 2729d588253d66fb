using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Storage.San;

/// <summary>
/// Makes the kernel read the size of LUNs again. One that grows on the array keeps its old size here.
/// </summary>
internal sealed class LunSizes(IToolRunner tools)
{
    private const int MaxPaths = 256;

    // A working path answers in milliseconds. A dead one must not delay a failover.
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

#pragma warning disable RS0030 // It bounds a call to a real device, which is never simulated.
    private readonly TimeProvider _time = TimeProvider.System;
#pragma warning restore RS0030
    private readonly DeviceThread _threads = new("SCSI rescan", MaxPaths);

    /// <summary>Rescans the LUNs below these devices, and resizes their multipath maps.</summary>
    public async Task RefreshAsync(IEnumerable<string> paths)
    {
        var stack = paths.Select(BlockDevice.At).SelectMany(device => device?.Stack ?? []).Distinct().ToList();
        await Task.WhenAll(stack.Where(device => device.Read("device/state") == "running").Select(RescanAsync))
            .ConfigureAwait(false);
        foreach (var map in stack.Where(map => map.IsMultipath && map.Lower.Any(path => path.Bytes > map.Bytes)))
            await new Multipathd(tools).ResizeAsync(map).ConfigureAwait(false);
    }

    private Task RescanAsync(BlockDevice disk) => _threads.RunAsync(
        () =>
        {
            File.WriteAllText(Path.Combine(disk.Directory, "device", "rescan"), "1");
            return true;
        },
        Timeout,
        _time).ContinueWith(failed => _ = failed.Exception, TaskScheduler.Default);
}
