using System.Collections;

namespace AkkaHa.Devices;

/// <summary>A list that is computed at each use, so that its holder follows a reload.</summary>
internal sealed class LiveList<T>(Func<IEnumerable<T>> items) : IReadOnlyList<T>
{
    public int Count => items().Count();

    public T this[int index] => items().ElementAt(index);

    public IEnumerator<T> GetEnumerator() => items().GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
