using AkkaHa.Core.Model;

namespace AkkaHa.Protocol.Lrm;

/// <summary>An LRM asks the CRM whether another guest may still run with a disk: the record beside the disk says that it was started with it.</summary>
/// <param name="Guest">The other guest.</param>
/// <param name="Boot">Where it was started.</param>
/// <param name="Disk">What it calls the disk.</param>
internal sealed record DiskHolderQuestion(ResourceId Guest, Boot Boot, string Disk);

/// <summary>The answer.</summary>
/// <param name="Question">What was asked.</param>
/// <param name="MayRun">Whether a copy of that guest may be alive there with that disk.</param>
internal sealed record DiskHolderAnswer(DiskHolderQuestion Question, bool MayRun);
