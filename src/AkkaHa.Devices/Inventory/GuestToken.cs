using System.Globalization;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Inventory;

/// <summary>
/// Passes a guest's start token in the environment of its process. There it exists from the first instruction, dies
/// with the process, and survives a crash of the daemon.
/// </summary>
internal static class GuestToken
{
    public const string Variable = "AKKAHA_TOKEN";

    public static Token? OfProcess(int pid) => KnownQemus.VariableOf(pid, Variable) is { } text ? Parse(text) : null;

    public static string Format(Token token) => string.Create(
        CultureInfo.InvariantCulture,
        $"{token.Epoch.Number} {token.Epoch.Node} {token.Epoch.ProcessUid} {token.Index}");

    public static Token? Parse(string text)
    {
        var parts = text.Split(' ');
        if (parts.Length != 4
            || !long.TryParse(parts[0], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)
            || !(parts[1].Length == 0 || NodeName.IsValid(parts[1]))
            || !long.TryParse(parts[2], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var uid)
            || !long.TryParse(parts[3], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var index))
            return null;
        return new Token(new Epoch(number, parts[1].Length == 0 ? default : new NodeName(parts[1]), uid), index);
    }
}
