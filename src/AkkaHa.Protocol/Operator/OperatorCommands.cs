using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Log;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Resources;

namespace AkkaHa.Protocol.Operator;

/// <summary>Submits an operator's command. The reply comes once it is committed, or explains the refusal.</summary>
/// <param name="Command">One of the commands that operators may issue.</param>
internal sealed record Submit(LogCommand Command) : IOperatorRequest<CommandAccepted>, IAttributedRequest
{
    /// <summary>The operator, as USER@HOST; recorded with the command.</summary>
    public string By { get; init; } = "";

    /// <summary>
    /// Whether the command adopts a running guest. The hypervisor on the named node first releases the guest, so that
    /// only HA can start it.
    /// </summary>
    public bool TakesOver { get; init; }

    /// <summary>Whether the command is accepted even if admission control would refuse it.</summary>
    internal bool SkipsAdmission { get; init; }

    /// <summary>Whether the command may restart guests that must move and cannot migrate live.</summary>
    internal bool AllowsDowntime { get; init; }

    Access? IOperatorRequest.Needs => Command switch
    {
        _ when !Submissions.IsOperatorCommand(Command) => null,
        SetRequested or ClearError or MoveResource or Thaw or StopDrill or MuteProblems => Access.Operate,
        RestartResource => Access.Operate,
        SetMaintenance or BeginLeave or CancelLeave or ReleaseNode or StopRolling => Access.Operate,
        _ => Access.Administer,
    };

    // These may wait for slow disks or a platform's tools. Without a CRM, the gateway still answers early.
    TimeSpan IOperatorRequest.Timeout => Command is AddResource or SetRequested or SetResource or RemoveResource
        or PutGroup or RemoveGroup or PutAffinity or RemoveAffinity or SetShutdownPolicy
            ? FoundGuestsRequest.ClientTimeout
            : IOperatorRequest.DefaultTimeout;

    object IAttributedRequest.AttributedTo(string author) => this with { By = author };
}

/// <summary>The command is committed: it survives the loss of any minority of the voters.</summary>
/// <param name="Index">Its log index.</param>
internal sealed record CommandAccepted(long Index)
{
    /// <summary>What has changed; empty if the CRM does not say.</summary>
    internal string Summary { get; init; } = "";

    /// <inheritdoc />
    public bool Equals(CommandAccepted? other) => Index == other?.Index;

    /// <inheritdoc />
    public override int GetHashCode() => Index.GetHashCode();
}

/// <summary>The CRM inspects disks or writes to a platform, and answers later. Only a gateway gets this.</summary>
internal sealed record CommandPending
{
    public static CommandPending Instance { get; } = new();
}

/// <summary>The command was refused. Nothing was changed, unless <see cref="MayBeCommitted"/>.</summary>
/// <param name="Reason">Why, as a sentence.</param>
internal sealed record CommandRefused(string Reason)
{
    /// <summary>Whether the command itself is invalid, so that retrying it unchanged will not help.</summary>
    public bool IsInputWrong { get; init; }

    /// <summary>Whether the outcome is unknown: the command may have been committed anyway.</summary>
    public bool MayBeCommitted { get; init; }

    /// <summary>Whether the CRM lacked its authority, as for a moment on an overloaded host.</summary>
    public bool IsCrmInactive { get; init; }
}
