using Akka.Actor;
using AkkaHa.Core.Model;
using AkkaHa.Protocol.Lrm;

namespace AkkaHa.Cluster.Lrm;

/// <content>Asks the CRM about the guest named in a disk's ownership record.</content>
internal sealed partial class ResourceActor
{
    private OwnershipRecord? _holder;

    private DiskHolderQuestion? Question => _holder is null ? null : new(_holder.Guest!.Value, _holder.Owner, _holder.Disk ?? "");

    private void AskAbout(OwnershipRecord holder)
    {
        _holder = holder;
        _crm.Tell(Question);
        Timers.StartSingleTimer("holder", new Step(() => EndQuestion(mayRun: null)), _node.Times.StatusTimeout);
    }

    private void EndQuestion(bool? mayRun)
    {
        _holder = null;
        Timers.Cancel("holder");
        Take(_guest.Answer(mayRun, Context.System.Scheduler.MonotonicClock));
    }
}
