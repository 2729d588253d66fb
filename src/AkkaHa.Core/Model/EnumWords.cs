namespace AkkaHa.Core.Model;

/// <summary>Formats enum values for operators.</summary>
internal static class EnumWords
{
    /// <summary>A value in lower case: <c>started</c>.</summary>
    public static string Word<T>(this T value)
        where T : struct, Enum => value.ToString().ToLowerInvariant();
}
