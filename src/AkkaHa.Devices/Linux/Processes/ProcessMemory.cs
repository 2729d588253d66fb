using System.Collections.Concurrent;

namespace AkkaHa.Devices.Processes;

/// <summary>
/// Reads what processes keep in their own memory: command line and environment. The kernel has a reader wait for whoever else uses that memory, and a process that hangs
/// on its storage can hold it for ever. So all reading is done on threads that can be left behind.
/// </summary>
internal sealed class ProcessMemory
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);
    private static readonly ConcurrentBag<ProcessMemory> _idle = [];
    private static readonly ConcurrentDictionary<string, Task> _hanging = new(StringComparer.Ordinal);

    private readonly BlockingCollection<Task> _asked = [];
    private volatile string? _thread;

    private ProcessMemory()
    {
#pragma warning disable RS0030 // The kernel may keep the thread for ever: it must not be one of the pool's.
        var thread = new Thread(Serve) { IsBackground = true, Name = "process-memory" };
#pragma warning restore RS0030
        thread.Start();
    }

    // On a busy host a thread may wait long for a processor, which is no sign of a process that hangs.
    private bool IsHeld => _thread is { } thread && ProcessStat.Parse(File.ReadAllText($"/proc/{thread}/stat")) is { State: 'D' };

    /// <summary>Reads such a file of <c>/proc</c>.</summary>
    /// <returns>Null if the process does not let it be read.</returns>
    /// <exception cref="IOException">There is no such process, or the file cannot be opened.</exception>
    public static string? Read(string path)
    {
        // One thread at most is lost to each.
        if (_hanging.ContainsKey(path))
            return null;
        if (Take() is not { } reader)
            return File.ReadAllText(path);
        var read = new Task<string>(() => File.ReadAllText(path));
        reader._asked.Add(read);
        // Where a storage hangs, many processes may.
        while (Task.WaitAny([read], Patience / (_hanging.Count + 1)) < 0)
        {
            if (!reader.IsHeld)
                continue;
            reader._asked.CompleteAdding();
            _hanging[path] = read;
            _ = read.ContinueWith(_ => _hanging.TryRemove(path, out var _), CancellationToken.None, TaskContinuationOptions.None, TaskScheduler.Default);
            return null;
        }

        _idle.Add(reader);
        return read.GetAwaiter().GetResult();
    }

    private static ProcessMemory? Take()
    {
        try
        {
            return _idle.TryTake(out var idle) ? idle : new ProcessMemory();
        }
        catch (OutOfMemoryException)
        {
            // The host gives no further thread.
            return null;
        }
    }

    private void Serve()
    {
        _thread = new FileInfo("/proc/thread-self").LinkTarget;
        foreach (var read in _asked.GetConsumingEnumerable())
            read.RunSynchronously();
    }
}
