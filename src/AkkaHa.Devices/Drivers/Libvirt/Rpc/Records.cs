using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Network;

namespace AkkaHa.Devices.Drivers.Libvirt.Rpc;

/// <summary>A domain. <c>Id</c> is libvirt's number for its present run.</summary>
internal sealed record DomainIdentity(string Name, Guid Uuid, int Id)
{
    public bool IsActive => Id >= 0;
}

/// <summary>A virDomainState with its reason. Nothing more can be queried while a migration has paused a domain.</summary>
internal sealed record DomainState(DomainIdentity Domain, long State, long Reason)
{
    public bool IsRunning => State == 1;

    public bool IsPaused => State == 3;

    public bool IsPausedByDiskError => IsPaused && Reason == 5;

    public bool IsShutOff => State == 5;

    public bool IsSaved => IsShutOff && Reason == 5;

    /// <summary>Whether it is shut off for an unknown reason. libvirt forgets the reason when it restarts.</summary>
    public bool IsShutOffWithoutReason => IsShutOff && Reason == 0;

    public RunState RunState => State switch
    {
        1 or 2 => RunState.Running,
        // Paused for a migration, starting up, or the source of a running or failed post-copy migration.
        3 when Reason is 2 or 11 or 12 or 13 => RunState.Incoming,
        3 or 7 => RunState.Paused,
        4 or 5 or 6 => RunState.Stopped,
        _ => RunState.Unknown,
    };

    public static DomainState Read(XdrReader reader)
    {
        var (domain, stats) = (reader.Domain(), reader.Numbers());
        return new(domain, stats.GetValueOrDefault("state.state"), stats.GetValueOrDefault("state.reason"));
    }
}

/// <summary>The values of virDomainJobOperation that the driver tells apart.</summary>
internal enum JobOperation { Save = 2, MigrationOut = 5, Snapshot = 6, Dump = 8 }

/// <summary>A domain's job, with the statistics that <c>virsh domjobinfo --rawstats</c> shows.</summary>
internal sealed record JobStats(bool Exists, IReadOnlyDictionary<string, long> Numbers)
{
    public JobOperation? Operation => (JobOperation?)this["operation"];

    public long? this[string name] => Numbers.TryGetValue(name, out var number) ? number : null;

    public static JobStats Read(XdrReader reader) => new(reader.Bool(), reader.Numbers());
}

/// <summary>What selects a domain's capabilities. libvirt chooses each part that is null.</summary>
internal sealed record MachineQuery(string? Emulator, string? Architecture, string? Machine, string? Accelerator);

/// <summary>Values of virDomainXMLFlags.</summary>
[Flags]
internal enum XmlForm { Live = 0, WithSecrets = 1, Inactive = 2, Migratable = 8 }
