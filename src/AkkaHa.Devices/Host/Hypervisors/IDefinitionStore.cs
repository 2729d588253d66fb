using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Hypervisors;

/// <summary>
/// The part of a driver whose platform keeps definitions on each host. The node decides where a guest is defined and
/// replicates what it reads here. It polls several times a second, so calls must be cheap while nothing changes.
/// </summary>
/// <remarks>A failure of the platform is an <see cref="IOException"/>. The call is repeated later.</remarks>
public interface IDefinitionStore
{
    /// <summary>Registers the committed definitions of all guests of this driver.</summary>
    void Know(IReadOnlyList<ResourceDefinition> committed);

    /// <summary>Defines the guest here, unless the local definition is the committed one or a change of it.</summary>
    Task DefineAsync(ResourceDefinition committed, CancellationToken cancellationToken);

    /// <summary>The guest as the platform has it now; null if it has none, or an outdated one.</summary>
    /// <param name="committed">The committed definition. Its id and policies are kept.</param>
    /// <param name="isStopped">Whether an operator has stopped it, which discards runtime-only changes.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    Task<ResourceDefinition?> ReadAsync(
        ResourceDefinition committed, bool isStopped, CancellationToken cancellationToken);

    /// <summary>Removes the local definition of a guest that another node owns, unless it runs here.</summary>
    /// <returns>What was done, for the history; null if nothing.</returns>
    Task<string?> UndefineAsync(ResourceDefinition committed, CancellationToken cancellationToken);

    /// <summary>Turns the local guests that are no longer committed back into ordinary ones.</summary>
    /// <param name="owned">Those that this node owned at their removal. Any other may be a stale copy.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>What was done, for the history.</returns>
    Task<IReadOnlyList<string>> ReleaseAsync(
        IReadOnlyList<ResourceDefinition> owned, CancellationToken cancellationToken);
}
