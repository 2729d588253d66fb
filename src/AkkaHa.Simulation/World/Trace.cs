using System.Globalization;

namespace AkkaHa.Simulation.World;

/// <summary>The trace of a run. It keeps the newest lines, and a hash of all lines for comparing two runs.</summary>
internal sealed class Trace(Func<TimeSpan> elapsed, Action<string>? sink)
{
    private const int MaxKept = 400;

    private readonly Queue<string> _tail = new();
    private ulong _hash = 14695981039346656037UL;

    /// <summary>The newest lines, oldest first.</summary>
    public IReadOnlyCollection<string> Tail => _tail;

    /// <summary>The hash of all lines and steps so far.</summary>
    public string Hash => _hash.ToString("x16", CultureInfo.InvariantCulture);

    public void Add(string who, string text)
    {
        var line = string.Create(CultureInfo.InvariantCulture, $"{elapsed().TotalSeconds,10:0.0000} {who,-8} {text}");
        AddToHash(line);
        _tail.Enqueue(line);
        if (_tail.Count > MaxKept)
            _tail.Dequeue();
        sink?.Invoke(line);
    }

    /// <summary>Hashes a line without keeping it, as for the steps of the loop.</summary>
    public void AddToHash(string line)
    {
        foreach (var c in line)
            _hash = (_hash ^ c) * 1099511628211UL;
    }
}
