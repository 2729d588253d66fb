using System.Collections.Concurrent;

namespace AkkaHa.Devices.Linux.Processes;

/// <summary>
/// Reads the command line and environment from a process's memory. The kernel blocks the reader while that memory is
/// locked, and a process that hangs on its storage can hold the lock forever. All reads therefore run on threads that
/// can be abandoned.
/// </summary>
internal sealed class ProcessMemory
{
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(1);
    private static readonly ConcurrentBag<ProcessMemory> _idle = [];
    private static readonly ConcurrentDictionary<string, Task> _hanging = new(StringComparer.Ordinal);

    // Unlike a semaphore, an event does not spin before it sleeps. That cost more than the reads.
    private readonly AutoResetEvent _requested = new(false);
    private volatile Task? _request;
    private volatile string? _thread;

    private ProcessMemory()
    {
#pragma warning disable RS0030 // The kernel may block the thread forever, so it must not come from the pool.
        var thread = new Thread(Serve) { IsBackground = true, Name = "process-memory" };
#pragma warning restore RS0030
        thread.Start();
    }

    // A timeout alone does not show a hang: on a busy host, a thread may wait long for a CPU.
    private bool IsBlocked =>
        _thread is { } thread && ProcessStat.Parse(File.ReadAllText($"/proc/{thread}/stat")) is { State: 'D' };

    /// <summary>Reads <c>cmdline</c> or <c>environ</c> in <c>/proc</c>.</summary>
    /// <returns>Null if the read hangs.</returns>
    /// <exception cref="IOException">There is no such process, or the file cannot be opened.</exception>
    public static string? Read(string path)
    {
        // At most one thread is abandoned per path.
        if (_hanging.ContainsKey(path))
            return null;
        if (Take() is not { } reader)
            return File.ReadAllText(path);
        var read = new Task<string>(() => ProcFs.ReadText(path));
        reader.Request(read);
        // A hung storage may block many processes, so the timeout shrinks with their number.
        while (Task.WaitAny([read], ReadTimeout / (_hanging.Count + 1)) < 0)
        {
            if (read.Status == TaskStatus.Created || !reader.IsBlocked)
                continue;
            reader.Request(null);
            _hanging[path] = read;
            _ = read.ContinueWith(
                _ => _hanging.TryRemove(path, out var _),
                CancellationToken.None,
                TaskContinuationOptions.None,
                TaskScheduler.Default);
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
            // No more threads can be created.
            return null;
        }
    }

    /// <summary>Hands the thread its next read; null makes it exit.</summary>
    private void Request(Task? read)
    {
        _request = read;
        _requested.Set();
    }

    private void Serve()
    {
        _thread = new FileInfo("/proc/thread-self").LinkTarget;
        while (_requested.WaitOne() && _request is { } read)
            read.RunSynchronously();
    }
}
