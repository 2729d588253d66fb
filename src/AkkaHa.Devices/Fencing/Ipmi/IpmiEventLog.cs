using System.Buffers.Binary;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Fencing.Ipmi;

/// <summary>Reads single records with <c>ipmitool raw</c>. <c>sel list</c> would read the whole log.</summary>
/// <param name="ask">Runs ipmitool with these arguments. It returns null, and why, if the BMC did not answer.</param>
internal sealed class IpmiEventLog(Func<NodeName, string[], Task<(ToolResult? Result, string Problem)>> ask) : IEventLog
{
    private const byte Storage = 0x0a;
    private const byte GetInfo = 0x40;
    private const byte GetEntry = 0x43;
    private const byte WholeRecord = 0xff;
    private const string CompletionCode = " rsp=0x";
    private const string NotPresent = CompletionCode + "cb";

    /// <summary>Whether the BMC answered a raw request with an error.</summary>
    public static bool IsRefusal(ToolResult result) => result.Error.Contains(CompletionCode, StringComparison.Ordinal);

    public async Task<SelRecord?> GetAsync(NodeName node, int id) =>
        await RequestAsync(node, [Storage, GetEntry, 0, 0, (byte)id, (byte)(id >> 8), 0, WholeRecord])
            .ConfigureAwait(false) switch
        {
            null => null,
            { Length: 2 + SelRecord.Length } reply => new(BinaryPrimitives.ReadUInt16LittleEndian(reply), reply[2..]),
            _ => throw Unreadable(node),
        };

    public async Task<int> FreeRecordsAsync(NodeName node) =>
        await RequestAsync(node, [Storage, GetInfo]).ConfigureAwait(false) is { Length: >= 5 } reply
            ? BinaryPrimitives.ReadUInt16LittleEndian(reply.AsSpan(3)) / SelRecord.Length
            : throw Unreadable(node);

    private static IOException Unreadable(NodeName node) => new($"{node}: its BMC does not return its event log.");

    private async Task<byte[]?> RequestAsync(NodeName node, byte[] request)
    {
        var (result, problem) = await ask(node, ["raw", .. request.Select(b => $"0x{b:x2}")]).ConfigureAwait(false);
        if (result is null)
            throw new IOException(problem);
        if (!result.Succeeded)
            return result.Error.Contains(NotPresent, StringComparison.Ordinal) ? null : throw Unreadable(node);
        var digits = string.Concat(result.Output.Where(c => !char.IsWhiteSpace(c)));
        return digits.Length % 2 == 0 && digits.All(char.IsAsciiHexDigit)
            ? Convert.FromHexString(digits)
            : throw Unreadable(node);
    }
}
