using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Hypervisors.Commands;

/// <summary>How often in a row a command could not tell whether its guest runs, and why not at first.</summary>
internal sealed record Doubt(int Times, string Problem);

/// <summary>One call for a guest at a time; a start that is under way can be broken off by a kill.</summary>
internal sealed class Turn : IDisposable
{
    private readonly SemaphoreSlim _free = new(1, 1);
    private volatile CancellationTokenSource? _start;
    private volatile bool _runs;
    private volatile bool _isStuck;

    /// <summary>Whether the guest was seen to run, so that its end is news.</summary>
    public bool Runs
    {
        get => _runs;
        set => _runs = value;
    }

    /// <summary>Whether it does not run any more and what is left of it could not be ended.</summary>
    public bool IsStuck
    {
        get => _isStuck;
        set => _isStuck = value;
    }

    /// <summary>Null while its command tells whether it runs.</summary>
    public Doubt? Doubt { get; set; }

    /// <summary>Whether this daemon made the guest's record: then it knows itself how far its start is.</summary>
    public bool IsOwn { get; set; }

    /// <summary>Whether its command has ever told this daemon how the guest stands.</summary>
    public bool WasInstalled { get; set; }

    /// <summary>Whether a start is under way.</summary>
    public bool IsStarting => _start is not null;

    public Task TakeAsync(CancellationToken cancellationToken) => _free.WaitAsync(cancellationToken);

    public bool TryTake() => _free.Wait(0);

    /// <summary>Begins a start that <see cref="BreakStart"/> can end. Only within a turn.</summary>
    public CancellationToken BeginStart(CancellationToken cancellationToken)
    {
        var start = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        _start = start;
        return start.Token;
    }

    /// <summary>Whether the record of a start is written and its command has not been called yet.</summary>
    public bool IsPrepared { get; set; }

    /// <summary>Whether this daemon's start of the guest has not been called yet, or has said itself that it failed.</summary>
    public bool IsUnstarted { get; set; }

    /// <summary>Whether this daemon's start of the guest has ended before libvirt answered it.</summary>
    public bool IsLeftToLibvirt { get; set; }

    /// <summary>Whether libvirt's answer to a start that has ended was still missing when the guests were listed last.</summary>
    public bool AwaitsLibvirt { get; set; }

    /// <summary>The token of the start whose guest was seen to run before that start had succeeded.</summary>
    public Token? CameUp { get; set; }

    /// <summary>When this daemon first saw that its start has no answer in the <see cref="LibvirtCallLog"/>, as a monotonic timestamp.</summary>
    public long? UnansweredSince { get; set; }

    public void BreakStart() => _start?.Cancel();

    /// <summary>Ends the turn.</summary>
    public void Dispose()
    {
        _start = null;
        _free.Release();
    }
}
