using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using static AkkaHa.Core.State.Resources.ResourceTransitions;

namespace AkkaHa.Core.State.MayRun;

/// <summary>
/// Records that a managed guest has a disk of another one attached. The log names the borrower and not its host,
/// because a migration takes the disk along.
/// </summary>
/// <param name="Id">The guest that the disk belongs to.</param>
/// <param name="Borrower">The guest that has it attached.</param>
internal sealed record NoteBorrower(ResourceId Id, ResourceId Borrower) : LogCommand
{
    internal Applied Apply(ClusterState state) => Change(state, Id, guest => guest.Borrowers.Contains(Borrower)
        ? new Applied(state, $"{Id}: it is known that {Borrower} has one of its disks.")
        : state.With(guest.Evidence.BorrowedBy(Borrower)));
}
