using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Inventory.Libvirt;

/// <summary>The result of a call or a <c>virsh</c> command. <c>Problem</c> is null on success.</summary>
internal record LibvirtAnswer(string? Problem)
{
    /// <summary>Whether libvirt answered at all, if only with a refusal.</summary>
    public bool IsAnswered { get; init; } = true;

    /// <summary>Whether the call reached its timeout.</summary>
    public bool TimedOut { get; init; }

    /// <summary>Whether libvirt answered other calls, but did not finish this one within its limit.</summary>
    public bool IsOverdue { get; init; }

    /// <summary>The virErrorNumber of a refusal. <c>virsh</c> reports none.</summary>
    public int? ErrorNumber { get; init; }

    public bool IsUnknownDomain => ErrorNumber == LibvirtError.NoDomain;

    /// <summary>The cause of a refused start, once <c>LibvirtRefusals</c> has found it.</summary>
    public StartVerdict Cause { get; init; } = StartVerdict.Failed;
}

/// <summary>The result of a query. After a failure, <c>Value</c> is the default of its type.</summary>
internal sealed record LibvirtAnswer<T>(T? Value, string? Problem) : LibvirtAnswer(Problem);

/// <summary>A refusal. <c>Number</c> is a virErrorNumber; <c>Text</c> is in the language of libvirt's daemon.</summary>
internal sealed record LibvirtError(int Number, string Text)
{
    public const int NoDomain = 42;
}
