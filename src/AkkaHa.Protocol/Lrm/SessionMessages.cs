using AkkaHa.Core.Model;

namespace AkkaHa.Protocol.Lrm;

/// <summary>The CRM has abandoned this session and accepts only a later one, so the LRM must open one.</summary>
internal sealed record ReopenSession(Session Session);

/// <summary>The session's clean departure is committed. Its node may release the watchdog and exit.</summary>
internal sealed record LeaveAccepted(Session Session);
