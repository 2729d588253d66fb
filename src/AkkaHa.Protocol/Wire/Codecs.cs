using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Maintenance;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Protocol.Downing;
using AkkaHa.Protocol.Formation;
using AkkaHa.Protocol.Lrm;
using AkkaHa.Protocol.Operator;
using AkkaHa.Protocol.Wire.Guests;
using AkkaHa.Protocol.Wire.Nodes;
using AkkaHa.Protocol.Wire.Operator;
using AkkaHa.Protocol.Wire.StateLog;

namespace AkkaHa.Protocol.Wire;

/// <summary>The codecs of all messages and journal events. A manifest is never reused for another type.</summary>
internal static class Codecs
{
    public static IReadOnlyList<Codec> All { get; } =
    [
        .. StateLogCodecs.All,
        ReplicaImageCodec.Codec,
        .. QuorumCodecs.All,
        .. ConfigMapping.Codecs,
        .. CredentialCodecs.All,
        .. LeaseMapping.Codecs,
        .. RollingMapping.Codecs,
        .. LoadMapping.Codecs,
        .. EventMapping.Codecs,
        .. ProblemMapping.Codecs,
        .. OutageMapping.Codecs,
        .. ShutdownMapping.Codecs,
        .. OptionsMapping.Codecs,
        .. StorageMapping.Codecs,
        DataMapping.Marks,
        .. HealthMapping.Codecs,
        .. GuardMapping.Codecs,
        .. DrillMapping.Codecs,
        .. RehearsalCodecs.All,
        .. FoundGuestMapping.Codecs,
        .. FenceRelayMapping.Codecs,
        Codec.Of<ReopenSession, ReopenSessionPb>(
            "lrm.reopen",
            m => new ReopenSessionPb { Session = m.Session.ToWire() },
            ReopenSessionPb.Parser,
            w => new ReopenSession(w.Session.FromWire())),
        Codec.Of<GuestSearch, GuestSearchPb>(
            "lrm.search",
            m =>
            {
                var wire = new GuestSearchPb { Session = m.Session.ToWire(), AsOf = m.AsOf, Round = m.Round };
                wire.Placed.AddRange(m.Placed.Select(g => g.ToWire()));
                wire.Unwatched.AddRange(m.Unwatched.Select(g => g.ToWire()));
                return wire;
            },
            GuestSearchPb.Parser,
            w => new GuestSearch(
                w.Session.FromWire(),
                [.. w.Placed.Select(g => g.FromWire())],
                [.. w.Unwatched.Select(g => g.FromWire())],
                w.AsOf)
            {
                Round = w.Round,
            }),
        Codec.Of<KnownGuestsRequest, KnownGuestsRequestPb>(
            "lrm.known?",
            m => new KnownGuestsRequestPb { Digest = m.Digest },
            KnownGuestsRequestPb.Parser,
            w => new KnownGuestsRequest(w.Digest)),
        Codec.Of<KnownGuests, KnownGuestsPb>(
            "lrm.known",
            m => new KnownGuestsPb { Digest = m.Digest, Guests = { m.Guests.Select(g => g.ToWire()) } },
            KnownGuestsPb.Parser,
            w => new KnownGuests(w.Digest, [.. w.Guests.Select(g => g.FromWire())])),
        Codec.Of<LeaseRule, LeaseRulePb>(
            "lrm.lease",
            m => new LeaseRulePb { Session = m.Session.ToWire(), Armed = m.IsArmed, Index = m.Index },
            LeaseRulePb.Parser,
            w => new LeaseRule(w.Session.FromWire(), w.Armed, w.Index)),
        Codec.Of<LeaveAccepted, LeaveAcceptedPb>(
            "lrm.left",
            m => new LeaveAcceptedPb { Session = m.Session.ToWire() },
            LeaveAcceptedPb.Parser,
            w => new LeaveAccepted(w.Session.FromWire())),
        Codec.Of<NodeReport, NodeReportPb>("lrm.report", m => m.ToWire(), NodeReportPb.Parser, w => w.FromWire()),
        Codec.Of<ReportRequest, ReportRequestPb>(
            "lrm.report-request",
            m => new ReportRequestPb
            {
                AsOf = m.AsOf,
                Afresh = m.AuditRound is not null,
                AuditRound = m.AuditRound ?? 0,
            },
            ReportRequestPb.Parser,
            w => new ReportRequest(w.AsOf) { AuditRound = w.Afresh ? w.AuditRound : null }),
        Codec.Of<DiskHolderQuestion, DiskHolderQuestionPb>(
            "lrm.disk?", m => m.ToWire(), DiskHolderQuestionPb.Parser, w => w.FromWire()),
        Codec.Of<DiskHolderAnswer, DiskHolderAnswerPb>(
            "lrm.disk",
            m => new DiskHolderAnswerPb { Question = m.Question.ToWire(), MayRun = m.MayRun },
            DiskHolderAnswerPb.Parser,
            w => new DiskHolderAnswer(w.Question.FromWire(), w.MayRun)),
        Codec.Of<DiskIdentityRequest, DiskLookRequestPb>("lrm.disk-look?", m => m.ToWire(), DiskLookRequestPb.Parser, w => w.FromWire()),
        Codec.Of<DiskSights, DiskSightsPb>("lrm.disk-look", m => m.ToWire(), DiskSightsPb.Parser, w => w.FromWire()),
        Codec.Of<Order.Start, OrderPb>(
            "lrm.start",
            m => m.ToWire(),
            OrderPb.Parser,
            w => w.FromWire() as Order.Start ?? throw ModelMapping.Missing("resource definition")),
        Codec.Of<Order.Stop, OrderPb>(
            "lrm.stop",
            m => m.ToWire(),
            OrderPb.Parser,
            w => w.FromWire() as Order.Stop ?? throw ModelMapping.Missing("kind")),
        .. MoveMapping.Orders,
        Codec.Of<FormationQuestion, FormationQuestionPb>("form.ask", m => m.ToWire(), FormationQuestionPb.Parser, w => w.FromWire()),
        Codec.Of<FormationAnswer, FormationAnswerPb>("form.answer", m => m.ToWire(), FormationAnswerPb.Parser, w => w.FromWire()),
        Codec.Of<PromiseRequest, PromiseRequestPb>("form.promise", m => m.ToWire(), PromiseRequestPb.Parser, w => w.FromWire()),
        Codec.Of<PromiseAnswer, PromiseAnswerPb>("form.promised", m => m.ToWire(), PromiseAnswerPb.Parser, w => w.FromWire()),
        Codec.Of<MemberReports, MemberReportsPb>("down.reports", m => m.ToWire(), MemberReportsPb.Parser, w => w.FromWire()),
        Codec.Of<SetProposal, SetProposalPb>("down.propose", m => m.ToWire(), SetProposalPb.Parser, w => w.FromWire()),
        Codec.Of<SetAnswer, SetAnswerPb>("down.answer", m => m.ToWire(), SetAnswerPb.Parser, w => w.FromWire()),
        Codec.Of<StatusRequest, StatusRequestPb>(
            "op.status?", _ => new StatusRequestPb(), StatusRequestPb.Parser, _ => StatusRequest.Instance),
        Codec.Of<StatusReply, ClusterStatusPb>("op.status", m => m.ToWire(), ClusterStatusPb.Parser, w => w.FromWire()),
        Codec.Of<Submit, SubmitPb>(
            "op.submit",
            m => new()
            {
                Command = m.Command.ToWire(),
                By = m.By,
                TakesOver = m.TakesOver,
                SkipsAdmission = m.SkipsAdmission,
                AllowsDowntime = m.AllowsDowntime,
            },
            SubmitPb.Parser,
            w => new(w.Command.FromWire())
            {
                By = w.By,
                TakesOver = w.TakesOver,
                SkipsAdmission = w.SkipsAdmission,
                AllowsDowntime = w.AllowsDowntime,
            }),
        Codec.Of<CommandAccepted, CommandAcceptedPb>(
            "op.accepted",
            m => new CommandAcceptedPb { Index = m.Index, Summary = m.Summary },
            CommandAcceptedPb.Parser,
            w => new CommandAccepted(w.Index) { Summary = w.Summary }),
        Codec.Of<CommandPending, CommandPendingPb>(
            "op.pending", _ => new CommandPendingPb(), CommandPendingPb.Parser, _ => CommandPending.Instance),
        Codec.Of<CommandRefused, CommandRefusedPb>(
            "op.refused",
            m => new CommandRefusedPb
            {
                Reason = m.Reason,
                InputWrong = m.IsInputWrong,
                MayBeCommitted = m.MayBeCommitted,
                CrmInactive = m.IsCrmInactive,
            },
            CommandRefusedPb.Parser,
            w => new CommandRefused(w.Reason)
            {
                IsInputWrong = w.InputWrong,
                MayBeCommitted = w.MayBeCommitted,
                IsCrmInactive = w.CrmInactive,
            }),
        Codec.Of<ConfirmOff, ConfirmOffPb>(
            "op.confirm-off",
            m => new ConfirmOffPb { Node = m.Node.Value, Boot = m.Boot.Value, By = m.By, Force = m.IsForced },
            ConfirmOffPb.Parser,
            w => new ConfirmOff(ModelMapping.Node(w.Node), new BootId(w.Boot)) { By = w.By, IsForced = w.Force }),
        Codec.Of<ResourceQuery, ResourceQueryPb>("op.resources?", m => m.ToWire(), ResourceQueryPb.Parser, w => w.FromWire()),
        Codec.Of<ResourceReply, ResourceReplyPb>("op.resources", m => m.ToWire(), ResourceReplyPb.Parser, w => w.FromWire()),
        Codec.Of<ExplainRequest, ExplainRequestPb>(
            "op.explain?",
            m => new ExplainRequestPb { Id = m.Id.ToString() },
            ExplainRequestPb.Parser,
            w => new ExplainRequest(ResourceId.Parse(w.Id))),
        Codec.Of<ExplainReply, ExplainReplyPb>("op.explain", m => m.ToWire(), ExplainReplyPb.Parser, w => w.FromWire()),
        Codec.Of<PlanRequest, PlanRequestPb>("op.plan?", m => m.ToWire(), PlanRequestPb.Parser, w => w.FromWire()),
        Codec.Of<PlanReply, PlanReplyPb>("op.plan", m => m.ToWire(), PlanReplyPb.Parser, w => w.FromWire()),
        Codec.Of<LastFenceTestRequest, LastFenceTestRequestPb>(
            "op.last-fence-test?",
            _ => new LastFenceTestRequestPb(),
            LastFenceTestRequestPb.Parser,
            _ => LastFenceTestRequest.Instance),
        Codec.Of<FenceTestRequest, FenceTestRequestPb>(
            "op.fence-test?", m => m.ToWire(), FenceTestRequestPb.Parser, w => w.FromWire()),
        Codec.Of<FenceTestReport, FenceTestReportPb>("op.fence-test", m => m.ToWire(), FenceTestReportPb.Parser, w => w.FromWire()),
    ];
}
