using AkkaHa.Node.Hocon.Syntax;

namespace AkkaHa.Node.Hocon;

/// <summary>Invalid HOCON, or an unresolved substitution or include. The message gives file, line and column.</summary>
internal sealed class HoconParserException : Exception
{
    internal HoconParserException(string message, Exception? innerException = null)
        : base(message, innerException)
    {
    }

    /// <summary>The line of the error, starting at 1; 0 if it has no position.</summary>
    public int LineNumber { get; private init; }

    /// <summary>The column of the error, starting at 1; 0 if it has no position.</summary>
    public int LinePosition { get; private init; }

    internal static HoconParserException At(SourcePosition position, string message, Exception? innerException = null) =>
        new($"{position}: {message}", innerException) { LineNumber = position.Line, LinePosition = position.Column };
}
