using AkkaHa.Core.Model;

namespace AkkaHa.Protocol.Lrm;

/// <summary>
/// An LRM asks the CRM whether another guest may still be using a disk, because the disk's ownership record says that
/// the guest was started with it.
/// </summary>
/// <param name="Guest">The other guest.</param>
/// <param name="Boot">The boot on which it was started.</param>
/// <param name="Disk">That guest's name for the disk.</param>
internal sealed record DiskHolderQuestion(ResourceId Guest, Boot Boot, string Disk);

/// <summary>Whether a copy of the guest may still be running on that boot with that disk.</summary>
internal sealed record DiskHolderAnswer(DiskHolderQuestion Question, bool MayRun);
