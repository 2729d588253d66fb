using System.Collections;
using System.Runtime.InteropServices;

namespace AkkaHa.Devices.Processes;

/// <summary>The program that this process runs.</summary>
internal static unsafe class ProcessImage
{
    /// <summary>Runs another program in the place of this one, in the same process (<c>execve</c>).</summary>
    /// <param name="program">Its path.</param>
    /// <param name="arguments">What it gets.</param>
    /// <param name="environment">What it gets beside this process's environment.</param>
    /// <returns>Why it could not be started; nothing returns if it was.</returns>
    public static string Replace(string program, IEnumerable<string> arguments, IReadOnlyDictionary<string, string> environment)
    {
        var variables = Environment.GetEnvironmentVariables().Cast<DictionaryEntry>().ToDictionary(v => (string)v.Key, v => (string?)v.Value, StringComparer.Ordinal);
        foreach (var (name, value) in environment)
            variables[name] = value;
        LibC.Execve(program, Strings([program, .. arguments]), Strings([.. variables.Select(v => $"{v.Key}={v.Value}")]));
        return LibC.Describe(Marshal.GetLastPInvokeError());
    }

    // Freed with the process, or at its end.
    private static byte** Strings(string[] texts)
    {
        var strings = (byte**)NativeMemory.AllocZeroed((nuint)texts.Length + 1, (nuint)sizeof(byte*));
        for (var i = 0; i < texts.Length; i++)
            strings[i] = (byte*)Marshal.StringToCoTaskMemUTF8(texts[i]);
        return strings;
    }
}
