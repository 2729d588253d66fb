namespace AkkaHa.Core.Log;

/// <summary>
/// What a log entry says: one change of the cluster's committed state. The protocol of the log does not look inside;
/// each room of the core defines the commands of its concern.
/// </summary>
public abstract record LogCommand
{
    /// <summary>A word or line for people and transcripts; the command's name unless it says more.</summary>
    public virtual string Describe() => GetType().Name;

    /// <summary>As how many ordinary entries it counts when the log is cut or sent in batches.</summary>
    internal virtual int Weight() => 1;
}
