using AkkaHa.Devices.Host.Qemu;

namespace AkkaHa.Devices.Drivers.Embedded;

/// <summary>Runs each guest as an AkkaHa process that locks and writes its disk like the canary guest.</summary>
internal sealed class EmbeddedHypervisor(EmbeddedSettings settings, TimeProvider time)
    : QmpHypervisor(new EmbeddedProgram(settings), settings.RunDirectory, settings.Timeouts, time);
