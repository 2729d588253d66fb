using System.Collections.Immutable;
using System.Text;

namespace AkkaHa.Devices.Linux.Processes;

/// <summary>Splits a line into arguments like a shell: quotes group words, and are removed.</summary>
internal static class ShellWords
{
    /// <exception cref="FormatException">A quote is not closed.</exception>
    public static ImmutableList<string> Split(string line)
    {
        var words = ImmutableList.CreateBuilder<string>();
        var word = new StringBuilder();
        var isWord = false;
        var quote = '\0';
        for (var i = 0; i < line.Length; i++)
        {
            var c = line[i];
            if (c == '\\' && quote != '\'' && i + 1 < line.Length)
                word.Append(line[++i]);
            else if (c == quote)
                quote = '\0';
            else if (quote == '\0' && (c is '\'' or '"'))
                quote = c;
            else if (quote != '\0' || !char.IsWhiteSpace(c))
                word.Append(c);
            else if (isWord)
                words.Add(Take());
            isWord |= quote != '\0' || !char.IsWhiteSpace(c);
        }

        if (quote != '\0')
            throw new FormatException($"unterminated quote ({quote}) in: {line}");
        if (isWord)
            words.Add(Take());
        return words.ToImmutable();

        string Take()
        {
            var taken = word.ToString();
            word.Clear();
            isWord = false;
            return taken;
        }
    }
}
