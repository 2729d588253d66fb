using AkkaHa.Core.Model;

namespace AkkaHa.Core.Decisions.Failures;

/// <summary>What the LUNs of a reservation device show about a node.</summary>
internal enum KeyVerdict
{
    /// <summary>It can write to none of them. Only this is a proof.</summary>
    Excluded,

    Registered,

    PartlyRegistered,

    Unreserved,

    ReservedForHolder,

    /// <summary>The key may be the node's own, from before its plug was changed.</summary>
    UnknownKey,

    /// <summary>Only a node with a key can remove another.</summary>
    ReaderWithoutKey,
}

/// <summary>Decides whether SCSI reservations keep a node from writing.</summary>
internal static class KeyProof
{
    /// <summary>Returns the verdict on at least one LUN, and the first LUN that causes it.</summary>
    public static (KeyVerdict Verdict, LunKeys Lun) Judge(IReadOnlyList<LunKeys> luns, NodeName reader, NodeName target)
    {
        foreach (var lun in luns)
        {
            if (DefectOf(lun, reader) is { } defect)
                return (defect, lun);
        }

        if (luns.FirstOrDefault(lun => !lun.Registered.Contains(target)) is not { } without)
            return (KeyVerdict.Registered, luns[0]);
        var hasAnyKey = luns.Any(lun => lun.Registered.Contains(target));
        return (hasAnyKey ? KeyVerdict.PartlyRegistered : KeyVerdict.Excluded, without);
    }

    /// <summary>Why the reader cannot fence any node on this LUN; null if it can.</summary>
    public static KeyVerdict? DefectOf(LunKeys lun, NodeName reader) => lun switch
    {
        { Writers: LunWriters.Everyone } => KeyVerdict.Unreserved,
        { Writers: LunWriters.Holder } => KeyVerdict.ReservedForHolder,
        { UnknownKey: not null } => KeyVerdict.UnknownKey,
        _ => lun.Registered.Contains(reader) ? null : KeyVerdict.ReaderWithoutKey,
    };
}
