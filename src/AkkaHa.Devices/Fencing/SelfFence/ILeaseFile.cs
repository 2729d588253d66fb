using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Fencing.SelfFence;

/// <summary>A <see cref="LeaseFile"/>, or its simulation.</summary>
internal interface ILeaseFile
{
    LeaseLeft Read(BootId boot);

    void Write(BootId boot, TimeSpan until, long? leaseFreeSince = null, LeaseGrantor? grantor = null);

    Task WriteAllAsync(BootId boot, TimeSpan until, long? leaseFreeSince = null, LeaseGrantor? grantor = null);
}
