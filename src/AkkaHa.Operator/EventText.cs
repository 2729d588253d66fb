using System.Globalization;
using AkkaHa.Core.Model;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Operator;

/// <summary>Formats events as text.</summary>
internal static class EventText
{
    /// <summary>One line. Terminals get local time, and programs get UTC.</summary>
    public static string Line(EventRecord e, bool isLocal = false) =>
        Printable.Line(string.Create(
            CultureInfo.InvariantCulture,
            $"{(isLocal ? e.At.ToLocalTime() : e.At):yyyy-MM-dd HH:mm:ss.fff} {e.Node} {e.Kind,-18} {e.Subject,-8} "
            + $"{e.Text}{(e.By.Length > 0 ? $" [{e.By}]" : "")}"));
}
