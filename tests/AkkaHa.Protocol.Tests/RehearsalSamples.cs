using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Drills;
using AkkaHa.Core.State.Drills;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Protocol.Tests;

internal static class RehearsalSamples
{
    private static readonly NodeName Node = new("pve1");
    private static readonly ResourceId Guest = ResourceId.Vm(100);
    private static readonly DateTimeOffset At = DateTimeOffset.UnixEpoch.AddDays(1);
    private static readonly RehearsalId Id = new(7, Guest);

    private static readonly RehearsalRequest Request =
        new(Guest, true) { On = Node, BootTimeout = TimeSpan.FromSeconds(1), Rto = TimeSpan.FromSeconds(2) };

    private static readonly RehearsalOutcome Outcome = new(RehearsalVerdict.NotVerified, "why")
    {
        Start = TimeSpan.FromSeconds(3),
        Boot = TimeSpan.FromSeconds(4),
        HasRun = true,
        HasScreenshot = true,
    };

    private static readonly RehearsalResult Result = new(Guest, Node, At, Outcome)
    {
        Run = 7,
        Name = "web",
        Fingerprint = "ab",
        Fencing = TimeSpan.FromSeconds(5),
        HandOverDelay = TimeSpan.FromSeconds(8),
        Rto = TimeSpan.FromSeconds(6),
    };

    private static readonly BeginRehearsal Begin = new(Request) { By = "root", At = At, IsScheduled = true };

    private static readonly RehearsalSchedule Schedule =
        new(Request, "0 3 * * *", TimeSpan.FromHours(1)) { After = At, Skipped = "busy" };

    private static readonly DiskExport Disks =
        new("10.0.0.1", 49215, ImmutableSortedDictionary<string, long>.Empty.Add("vda", 512), HasAgent: true);

    public static RehearsalBook Book { get; } = new()
    {
        Runs = [new(7, new(3, Node, 4), Begin) { Pending = [Guest], Results = [Result] }],
        Schedules = [Schedule],
        Standing =
            RehearsalBook.Empty.Standing.Add(Guest, [Result, new(Guest, null, At, RehearsalOutcome.Skipped("no"))]),
    };

    public static IEnumerable<LogCommand> Commands =>
    [
        Begin, new BeginRehearsal(new RehearsalRequest(null, false)), new RecordRehearsal(Result),
        new StopRehearsal("enough", At), new ScheduleRehearsal(Schedule), new UnscheduleRehearsal(Guest),
    ];

    public static IEnumerable<object> Messages(ResourceDefinition guest) =>
    [
        new RehearsalJob(7, guest, RehearsalRole.Copy, TimeSpan.FromMinutes(1), Disks),
        new RehearsalProgress(Id, RehearsalRole.Copy, Disks, Outcome),
        new CancelRehearsalJob(Id),
        new RehearsalQuery(),
        new RehearsalReply(Book.Runs, Book.Schedules),
        new RecoveryQuery(Guest),
        new RecoveryReply([new(Guest, "web", Result, true), new(Guest, "", null, false)]),
        new ScreenshotRequest(Id, Node),
        new ScreenshotReply([1, 2]),
    ];
}
