namespace AkkaHa.Devices.Host.Qemu;

/// <summary>The keys below <c>akkaha.hypervisor.qemu</c>. Platforms that run QEMU use some of them too.</summary>
internal sealed record QemuDriverOptions(
    string Program, string Accelerator, string Machine, bool AllowHostCache, string? Cpu, string? User, bool Sandbox,
    long? MemoryOverheadBytes);
