using AkkaHa.Core.State;

namespace AkkaHa.Protocol.Operator;

/// <summary>Asks for the progress of rolling maintenance.</summary>
internal sealed record RollingQuery : IOperatorQuery<RollingReply>;

/// <summary>The current or last rolling maintenance.</summary>
/// <param name="Run">Its committed progress; null if there never was one.</param>
/// <param name="WaitsFor">What its current step waits for; may be empty.</param>
internal sealed record RollingReply(RollingRun? Run, string WaitsFor);
