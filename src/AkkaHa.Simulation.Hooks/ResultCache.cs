using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace AkkaHa.Simulation.Hooks;

/// <summary>
/// Caches the results of pure Akka.NET methods. Akka.NET parses and merges its reference configuration for each actor
/// system, and a run starts dozens. Each cluster member also computes the leader five times a second.
/// </summary>
public static class ResultCache
{
    // Each run adds configurations of its own, so the cache needs a limit.
    private const int MaxEntries = 10_000;

    private static readonly Dictionary<Call, object> _results = [];

    // Calls on a single object only repeat for recent objects. Caching them for long would keep those alive through
    // every collection.
    private static readonly (Call Call, object Result)[] _newest = new (Call, object)[64];

    /// <summary>The cached result for these arguments; null if there is none, or no simulation runs.</summary>
    public static object? Find(string method, object first, object? second)
    {
        if (!TakenThreadPool.IsTaken)
            return null;
        var call = new Call(method, first, second);
        if (!call.IsOfOneObject)
            return _results.GetValueOrDefault(call);
        var newest = NewestOf(first);
        return newest.Call.Equals(call) ? newest.Result : null;
    }

    /// <summary>Caches a result and returns it.</summary>
    public static object? Keep(object? result, string method, object first, object? second)
    {
        if (!TakenThreadPool.IsTaken || result is null)
            return result;
        var call = new Call(method, first, second);
        if (call.IsOfOneObject)
        {
            NewestOf(first) = (call, result);
            return result;
        }

        if (_results.Count >= MaxEntries)
            _results.Clear();
        return _results[call] = result;
    }

    private static ref (Call Call, object Result) NewestOf(object first) =>
        ref _newest[RuntimeHelpers.GetHashCode(first) % _newest.Length];

    /// <summary>
    /// Compares string arguments by value and others by reference. The method name is always the same literal.
    /// </summary>
    private readonly struct Call(string method, object first, object? second) : IEquatable<Call>
    {
        private readonly string _method = method;
        private readonly object _first = first;
        private readonly object? _second = second;

        public bool IsOfOneObject => _second is null && _first is not string;

        public bool Equals(Call other) =>
            ReferenceEquals(_method, other._method) && IsSame(_first, other._first) && IsSame(_second, other._second);

        public override bool Equals([NotNullWhen(true)] object? obj) => obj is Call other && Equals(other);

        public override int GetHashCode() => HashCode.Combine(RuntimeHelpers.GetHashCode(_method), Hash(_first), Hash(_second));

        private static bool IsSame(object? one, object? other) =>
            ReferenceEquals(one, other) || (one is string text && other is string same && text == same);

        private static int Hash(object? argument) =>
            argument is string text ? text.GetHashCode(StringComparison.Ordinal) : RuntimeHelpers.GetHashCode(argument);
    }
}
