namespace AkkaHa.Devices.Fencing;

/// <summary>What every configured fence device has, whatever its type.</summary>
/// <param name="Name">Its name under <c>akkaha.fencing.devices</c>.</param>
/// <param name="Type">Its <c>type</c>.</param>
/// <param name="Timing">Its timeouts, retries and delays.</param>
/// <param name="Time">The clock.</param>
public sealed record FenceDeviceContext(string Name, string Type, FenceTiming Timing, TimeProvider Time);
