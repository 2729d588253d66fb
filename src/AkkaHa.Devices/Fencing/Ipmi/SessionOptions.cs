using System.Globalization;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Fencing.Ipmi;

/// <summary>ipmitool's session options for one BMC. They adapt after failures, so a fast BMC is not slowed.</summary>
/// <param name="Cipher">The cipher suite; null leaves it to the tool.</param>
/// <param name="WaitsLonger">Whether packets are sent less often, and each reply is awaited for longer.</param>
internal sealed record SessionOptions(int? Cipher, bool WaitsLonger)
{
    private const int Sha1Suite = 3;
    private const int Sha256Suite = 17;

    // One wait of 3 s detects a dead BMC as quickly as two waits of 1 s and 2 s.
    private const int LongWaitFactor = 3;

    public IEnumerable<string> Arguments(IpmiSettings settings) =>
    [
        "-N", Number(settings.PacketSeconds * (WaitsLonger ? LongWaitFactor : 1)),
        "-R", Number(WaitsLonger ? Math.Max(1, settings.PacketRetries / 2) : settings.PacketRetries),
        .. Cipher is { } cipher && settings.Interface == "lanplus" ? ["-C", Number(cipher)] : Array.Empty<string>(),
    ];

    /// <summary>The options for the call after this one.</summary>
    public SessionOptions After(ToolResult call, IpmiSettings settings)
    {
        var wasSlow = call.Elapsed >= TimeSpan.FromSeconds(settings.PacketSeconds);
        if (call.Succeeded || IpmiEventLog.IsRefusal(call))
            return this with { WaitsLonger = WaitsLonger && wasSlow };
        if (settings.DetectsCipher && IsCipherRefused(call.Error))
            return this with { Cipher = Cipher == Sha1Suite ? Sha256Suite : Sha1Suite };
        // A BMC that has refused a command has answered in time.
        var isUnanswered = wasSlow && !call.LastWords.Contains("Invalid command", StringComparison.Ordinal);
        return isUnanswered ? this with { WaitsLonger = !WaitsLonger } : this;
    }

    // BMCs differ in the status code. No password has been sent yet, so another try cannot lock the account.
    private static bool IsCipherRefused(string error) =>
        error.Contains("Error in open session response", StringComparison.Ordinal)
        || error.Contains("not what we requested", StringComparison.Ordinal);

    private static string Number(int value) => value.ToString(CultureInfo.InvariantCulture);
}
