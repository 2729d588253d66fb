using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State.Nodes;
using AkkaHa.Core.State.Outages;
using AkkaHa.Core.State.Resources;

namespace AkkaHa.Core.State;

/// <summary>
/// The feature level of each log command and stored field. An older replica would stall at such a command, and would
/// drop such a field.
/// </summary>
internal static class RequiredLevels
{
    public static FeatureLevel Of(LogCommand command) => command switch
    {
        SetFreezeTerms { Terms: { Overrun.Ticks: > 0 } or { Spared.IsEmpty: false } } => FeatureLevel.Release07,
        NoteData { Data: { NeededMemoryMib: not null } or { RanAt: not null } } => FeatureLevel.Release07,
        StartOnNode or ParkResource { RetryAt: not null } => FeatureLevel.Release07,
        NoteDisks or NoteSavedMemory or ReleaseGuest { WasDoubted: true } => FeatureLevel.Release06,

        NoteData { Data.Disks.BoundBecause: not null } => FeatureLevel.Release06,
        ConfirmStorageFence { NotesCopy: true } => FeatureLevel.Release06,

        SetFreezeTerms { Terms.WritesFirst: true } => FeatureLevel.Release06,

        PutGroup { Group.Avoids: true } => FeatureLevel.Release06,
        AddResource { Definition.IsExemptFromBalancing: true } => FeatureLevel.Release06,
        SetResource { Definition.IsExemptFromBalancing: true } => FeatureLevel.Release06,
        NoteAlert or { ProposedAt: not null } => FeatureLevel.Release06,

        SetZones or PutAffinity { Rule.ByZone: true } or SetOptions { ReservesZone: true } => FeatureLevel.Release06,
        StopDaemon => FeatureLevel.Release06,
        RestartResource => FeatureLevel.Release06,
        LoseNode { BlamesGuests: true } or AdmitBoot { BlamesGuestsAt: not null } => FeatureLevel.Release06,

        NoteFollowed => FeatureLevel.Release06,

        BeginDrill { AllowsDowntime: true } or ScheduleDrill { Schedule.AllowsDowntime: true } =>
            FeatureLevel.Release07,
        _ => FeatureLevel.Oldest,
    };
}
