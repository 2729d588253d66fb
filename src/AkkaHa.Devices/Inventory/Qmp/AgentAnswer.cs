namespace AkkaHa.Devices.Hypervisors;

/// <summary>The result of pinging a guest agent.</summary>
public enum AgentAnswer
{
    /// <summary>It answered.</summary>
    Answers,

    /// <summary>It did not answer in time.</summary>
    Silent,

    /// <summary>There is no agent channel: the guest was started without one, or does not run here.</summary>
    NoChannel,

    /// <summary>The hypervisor does not respond, so the ping did not reach the guest.</summary>
    NotAsked,
}
