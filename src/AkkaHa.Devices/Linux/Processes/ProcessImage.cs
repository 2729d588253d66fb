using System.Collections;
using System.Runtime.InteropServices;

namespace AkkaHa.Devices.Linux.Processes;

/// <summary>The program that this process runs.</summary>
internal static unsafe class ProcessImage
{
    /// <summary>
    /// Replaces this process's program (<c>execve</c>). The variables are added to the current environment.
    /// </summary>
    /// <returns>The error. On success it does not return.</returns>
    public static string Replace(string program, IEnumerable<string> arguments, IReadOnlyDictionary<string, string> environment)
    {
        var variables = Environment.GetEnvironmentVariables().Cast<DictionaryEntry>()
            .ToDictionary(v => (string)v.Key, v => (string?)v.Value, StringComparer.Ordinal);
        foreach (var (name, value) in environment)
            variables[name] = value;
        LibC.Execve(program, Strings([program, .. arguments]), Strings([.. variables.Select(v => $"{v.Key}={v.Value}")]));
        return LibC.Describe(Marshal.GetLastPInvokeError());
    }

    // The memory is released by the exec, or when the process exits.
    private static byte** Strings(string[] texts)
    {
        var strings = (byte**)NativeMemory.AllocZeroed((nuint)texts.Length + 1, (nuint)sizeof(byte*));
        for (var i = 0; i < texts.Length; i++)
            strings[i] = (byte*)Marshal.StringToCoTaskMemUTF8(texts[i]);
        return strings;
    }
}
