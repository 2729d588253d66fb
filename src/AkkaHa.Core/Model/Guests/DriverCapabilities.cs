namespace AkkaHa.Core.Model.Guests;

/// <summary>What the cluster's rules need to know about a guest's driver.</summary>
/// <param name="HasStartGuard">A hook can check every start that the platform's tools make.</param>
/// <param name="SharesDefinitions">
/// The platform has one cluster-wide definition, and starts the guest only on the node that holds it.
/// </param>
/// <param name="Replicates">A guest can fail over to an asynchronous replica of its disks.</param>
/// <param name="AdoptsInBulk">An adoption starts no program, so many can be under way at once.</param>
/// <param name="NeverMigrates">It cannot move a running guest, whatever the node's first driver can do.</param>
internal readonly record struct DriverCapabilities(
    bool HasStartGuard, bool SharesDefinitions = false, bool Replicates = false, bool AdoptsInBulk = false,
    bool NeverMigrates = false)
{
    // Stored state and the reports of older nodes carry only the name, and every replica must derive the same from
    // it, whichever drivers its own node has. Null stands for a node's default driver.
    public static DriverCapabilities Of(DriverDefinition? driver) => driver?.Name switch
    {
        null => new(HasStartGuard: true),
        "libvirt" => new(HasStartGuard: true, AdoptsInBulk: true),
        DriverDefinition.Proxmox => new(HasStartGuard: true, SharesDefinitions: true, Replicates: true),
        DriverDefinition.Exec or DriverDefinition.Ocf => new(HasStartGuard: false, NeverMigrates: true),
        _ => default,
    };
}
