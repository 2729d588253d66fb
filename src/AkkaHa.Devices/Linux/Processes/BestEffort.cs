namespace AkkaHa.Devices.Linux.Processes;

/// <summary>
/// File operations whose caller can do without them. A missing, forbidden or failing file is not thrown. Where "cannot
/// be read" must not pass for "is not there", as in <see cref="ProcFs"/>, these are the wrong tool.
/// </summary>
internal static class BestEffort
{
    /// <summary>The result of a read; the default of its type if it fails.</summary>
    public static T? Read<T>(Func<T> read)
    {
        T? result = default;
        FailureOf(() => result = read());
        return result;
    }

    public static string? ReadText(string path) => Read(() => File.Exists(path) ? File.ReadAllText(path) : null);

    /// <summary>The lines of a file; none if it cannot be read.</summary>
    public static string[] ReadLines(string path) => Read(() => File.ReadAllLines(path)) ?? [];

    /// <summary>Deletes a file that does no harm if it stays. A full sharded GlusterFS deletes nothing.</summary>
    public static void Delete(string path) => Try(() => File.Delete(path));

    /// <summary>Returns whether it succeeded.</summary>
    public static bool Try(Action change) => FailureOf(change) is null;

    public static Exception? FailureOf(Action action)
    {
        try
        {
            action();
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return e;
        }
    }
}
