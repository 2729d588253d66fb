using System.CommandLine;
using AkkaHa.Core.State.Drills;

namespace AkkaHa.Cli.Commands.Drills;

/// <summary>The options that <c>drill rehearse</c> and its schedules share.</summary>
internal sealed class RehearsalOptions
{
    private readonly Option<bool> _boot = new("--boot")
    {
        Description = "Boot the copy, without a network, from a read-only view of the guest's disks.",
    };

    private readonly Option<string?> _on = new("--on")
    {
        Description = "The node for the copy. Default: the guest's failover target.",
    };

    private readonly Option<string?> _timeout = new("--timeout")
    {
        Description = "How long the copy may take to boot. Default: 5m.",
    };

    public Option[] All => [_boot, _on, _timeout];

    /// <summary>The request for a guest, or for all if it is null.</summary>
    public RehearsalRequest Read(ParseResult parsed, string? guest, string? rto)
    {
        var timeout = Input.Duration(parsed, _timeout);
        if (timeout is not null && !parsed.GetValue(_boot))
            throw new FormatException("--timeout limits the boot. Add --boot, or leave it out.");
        return new(guest is null ? null : Input.Resource(guest), parsed.GetValue(_boot))
        {
            On = parsed.GetValue(_on) is { } node ? Input.Node(node) : null,
            BootTimeout = timeout ?? RehearsalRequest.DefaultBootTimeout,
            Rto = rto is null ? null : Input.Duration(rto, "--rto"),
        };
    }
}
