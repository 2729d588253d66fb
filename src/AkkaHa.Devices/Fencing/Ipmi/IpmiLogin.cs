using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Fencing.Ipmi;

/// <summary>Reads from the messages of <c>ipmitool -v</c> how its login ended.</summary>
internal static class IpmiLogin
{
    // RAKP is the login of IPMI 2.0. A BMC without a free session reports "insufficient resources" there.
    private static readonly string[] Refusals =
    [
        "RAKP 2 HMAC is invalid", "error : unauthorized name", "error : unauthorized role", "error : invalid role",
        "error : invalid integrity check value", "Invalid user name",
    ];

    // IPMI 1.5 drops a request with a wrong password, which looks like a lost packet.
    private const string Unanswered = "Activate Session command failed";

    public static LoginResult Of(ToolResult call) =>
        call.Succeeded || IpmiEventLog.IsRefusal(call) ? LoginResult.Accepted
        : Refusals.Any(text => call.Error.Contains(text, StringComparison.Ordinal)) ? LoginResult.Refused
        : call.Error.Contains(Unanswered, StringComparison.Ordinal) ? LoginResult.Failed
        : LoginResult.NotReached;
}
