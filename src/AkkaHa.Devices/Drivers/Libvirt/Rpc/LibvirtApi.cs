using AkkaHa.Devices.Inventory.Libvirt;
using AkkaHa.Devices.Linux.Network;

namespace AkkaHa.Devices.Drivers.Libvirt.Rpc;

/// <summary>
/// Typed calls to this host's libvirt. Its errors and its silence are returned, not thrown. After a timeout or
/// cancellation, libvirt may still complete a call.
/// </summary>
internal sealed record LibvirtApi(string Uri, ILibvirtTransport Transport, TimeSpan Timeout, TimeProvider Time)
{
    // Values of virConnectListAllDomainsFlags.
    private const int OnlyActive = 1 << 0;
    private const int OnlyAutostarted = 1 << 10;

    public LibvirtHealth? Health { get; init; }

    private CancellationToken Cancellation { get; init; }

    /// <summary>The same connections, for calls with another timeout.</summary>
    public LibvirtApi Within(TimeSpan timeout, CancellationToken cancellationToken = default) =>
        this with { Timeout = timeout < TimeSpan.Zero ? TimeSpan.Zero : timeout, Cancellation = cancellationToken };

    /// <summary>The same connections, for calls that can be cancelled.</summary>
    public LibvirtApi Until(CancellationToken cancellationToken) => Within(Timeout, cancellationToken);

    /// <summary>libvirt answers this with a priority worker, even if the others are all busy.</summary>
    public Task<LibvirtAnswer> PingAsync() => DoAsync(Procedure.GetLibraryVersion, new());

    public Task<LibvirtAnswer<DomainIdentity>> FindAsync(Guid uuid) =>
        AskAsync(Procedure.FindByUuid, new XdrWriter().Uuid(uuid), reply => reply.Domain());

    public Task<LibvirtAnswer<DomainIdentity>> FindAsync(string name) =>
        AskAsync(Procedure.FindByName, new XdrWriter().Text(name), reply => reply.Domain());

    /// <summary>All domains. A list waits for each domain that is in a slow hook.</summary>
    public Task<LibvirtAnswer<List<DomainIdentity>>> ListAsync() => ListAsync(0);

    public Task<LibvirtAnswer<List<DomainIdentity>>> ListActiveAsync() => ListAsync(OnlyActive);

    public Task<LibvirtAnswer<List<DomainIdentity>>> ListAutostartedAsync() => ListAsync(OnlyAutostarted);

    /// <summary>The states of those domains that libvirt has.</summary>
    public Task<LibvirtAnswer<List<DomainState>>> StatesAsync(IReadOnlyCollection<Guid> domains) => domains.Count == 0
        ? Task.FromResult(new LibvirtAnswer<List<DomainState>>([], null))
        : AskAsync(Procedure.GetStates, StatesQuery(domains), reply => reply.List(DomainState.Read));

    /// <summary>The domain's state; none if libvirt does not have it.</summary>
    public Task<LibvirtAnswer<DomainState?>> StateAsync(Guid uuid) =>
        AskAsync(Procedure.GetStates, StatesQuery([uuid]), reply => reply.List(DomainState.Read).FirstOrDefault());

    public Task<LibvirtAnswer<string>> XmlAsync(Guid uuid, XmlForm form = XmlForm.Live) =>
        AskAsync(Procedure.GetXml, On(uuid).Int((int)form), reply => reply.Text());

    public Task<LibvirtAnswer<bool>> IsPersistentAsync(Guid uuid) =>
        AskAsync(Procedure.IsPersistent, On(uuid), reply => reply.Bool());

    public Task<LibvirtAnswer<bool>> HasAutostartAsync(Guid uuid) =>
        AskAsync(Procedure.GetAutostart, On(uuid), reply => reply.Bool());

    public Task<LibvirtAnswer<bool>> HasManagedSaveAsync(Guid uuid) =>
        AskAsync(Procedure.HasManagedSave, On(uuid).Int(0), reply => reply.Bool());

    public Task<LibvirtAnswer<string>> HostCapabilitiesAsync() =>
        AskAsync(Procedure.GetCapabilities, new(), reply => reply.Text());

    public Task<LibvirtAnswer<string>> CapabilitiesAsync(MachineQuery query)
    {
        var arguments = new XdrWriter().Optional(query.Emulator).Optional(query.Architecture).Optional(query.Machine)
            .Optional(query.Accelerator).Int(0);
        return AskAsync(Procedure.GetDomainCapabilities, arguments, reply => reply.Text());
    }

    public Task<LibvirtAnswer> DefineAsync(string xml) => DoAsync(Procedure.Define, new XdrWriter().Text(xml));

    /// <summary>Removes a definition with its saved memory and its metadata, but keeps its firmware state.</summary>
    public Task<LibvirtAnswer> UndefineAsync(Guid uuid, bool hasTpm)
    {
        const int ManagedSave = 1, Snapshots = 2, KeepNvram = 8, Checkpoints = 16;
        // Only libvirt 8.9 and later know this flag.
        const int KeepTpm = 64;
        var flags = ManagedSave | Snapshots | KeepNvram | Checkpoints | (hasTpm ? KeepTpm : 0);
        return DoAsync(Procedure.Undefine, On(uuid).Int(flags));
    }

    public Task<LibvirtAnswer> SetAutostartAsync(Guid uuid, bool isOn) =>
        DoAsync(Procedure.SetAutostart, On(uuid).Int(isOn ? 1 : 0));

    /// <summary>Sets an element in the metadata of the persistent definition.</summary>
    public Task<LibvirtAnswer> SetMetadataAsync(Guid uuid, string xml, string prefix, string xmlNamespace)
    {
        const int Element = 2, InDefinition = 2;
        var arguments = On(uuid).Int(Element).Optional(xml).Optional(prefix).Optional(xmlNamespace).Int(InDefinition);
        return DoAsync(Procedure.SetMetadata, arguments);
    }

    public Task<LibvirtAnswer> CreatePausedAsync(string xml)
    {
        const int Paused = 1;
        return DoAsync(Procedure.Create, new XdrWriter().Text(xml).Int(Paused));
    }

    /// <summary>Creates a paused domain that libvirt destroys when the connection of this call ends.</summary>
    public Task<LibvirtAnswer> CreateTemporaryAsync(string xml)
    {
        const int Paused = 1, AutoDestroy = 2;
        return DoAsync(Procedure.Create, new XdrWriter().Text(xml).Int(Paused | AutoDestroy));
    }

    public Task<LibvirtAnswer> DestroyAsync(Guid uuid) => DoAsync(Procedure.Destroy, On(uuid));

    /// <summary>Starts a defined domain, from its managed save image if it has one.</summary>
    public Task<LibvirtAnswer> StartPausedAsync(Guid uuid)
    {
        const int Paused = 1;
        return DoAsync(Procedure.Start, On(uuid).Int(Paused));
    }

    public Task<LibvirtAnswer> ResumeAsync(Guid uuid) => DoAsync(Procedure.Resume, On(uuid));

    public Task<LibvirtAnswer> ResetAsync(Guid uuid) => DoAsync(Procedure.Reset, On(uuid).Int(0));

    public Task<LibvirtAnswer> PressPowerButtonAsync(Guid uuid)
    {
        const int Acpi = 1;
        return DoAsync(Procedure.Shutdown, On(uuid).Int(Acpi));
    }

    /// <summary>Sends QMP to the domain's QEMU, and returns the reply.</summary>
    public Task<LibvirtAnswer<string>> AskQemuAsync(Guid uuid, string json) =>
        AskAsync(Procedure.AskMonitor, On(uuid).Text(json).Int(0), reply => reply.Text());

    public Task<LibvirtAnswer> AskAgentAsync(Guid uuid, string json)
    {
        const int DefaultTimeout = -1;
        return DoAsync(Procedure.AskAgent, On(uuid).Text(json).Int(DefaultTimeout).Int(0));
    }

    public Task<LibvirtAnswer<JobStats>> JobAsync(Guid uuid) =>
        AskAsync(Procedure.GetJob, On(uuid).Int(0), JobStats.Read);

    /// <summary>The job that has ended last. It stays readable for others.</summary>
    public Task<LibvirtAnswer<JobStats>> LastJobAsync(Guid uuid)
    {
        const int Completed = 1, KeepCompleted = 2;
        return AskAsync(Procedure.GetJob, On(uuid).Int(Completed | KeepCompleted), JobStats.Read);
    }

    public Task<LibvirtAnswer> AbortJobAsync(Guid uuid) => DoAsync(Procedure.AbortJob, On(uuid));

    public Task<LibvirtAnswer> SetMaxDowntimeAsync(Guid uuid, TimeSpan downtime) =>
        DoAsync(Procedure.SetMaxDowntime, On(uuid).Long(Math.Max(1, (long)downtime.TotalMilliseconds)).Int(0));

    private static XdrWriter On(Guid uuid) => new XdrWriter().Domain(uuid);

    private static XdrWriter StatesQuery(IReadOnlyCollection<Guid> domains)
    {
        const int OnlyStates = 1;
        return domains.Aggregate(new XdrWriter().Int(domains.Count), (list, uuid) => list.Domain(uuid))
            .Int(OnlyStates).Int(0);
    }

    private Task<LibvirtAnswer<List<DomainIdentity>>> ListAsync(int filter) =>
        AskAsync(Procedure.ListDomains, new XdrWriter().Int(1).Int(filter), reply => reply.List(each => each.Domain()));

    private async Task<LibvirtAnswer> DoAsync(Procedure procedure, XdrWriter arguments) =>
        await AskAsync(procedure, arguments, _ => true).ConfigureAwait(false);

    private async Task<LibvirtAnswer<T>> AskAsync<T>(Procedure procedure, XdrWriter arguments, Func<XdrReader, T> read)
    {
        using var timeout = new CancellationTokenSource(Timeout, Time);
        using var abandon = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, Cancellation);
        LibvirtAnswer<T> answer;
        try
        {
            var reply = await Transport.CallAsync(procedure, arguments.ToArray(), abandon.Token).ConfigureAwait(false);
            answer = reply.IsError ? Refused(reply.Error()) : new(read(new XdrReader(reply.Body)), null);
        }
        catch (OperationCanceledException) when (!Cancellation.IsCancellationRequested)
        {
            answer = Unanswered(FormattableString.Invariant($" within {Timeout.TotalSeconds:0.#} s")) with
            {
                TimedOut = true,
            };
        }
        catch (IOException e)
        {
            answer = Unanswered($": {e.Message.TrimEnd('.')}");
        }

        Health?.Note(answer.IsAnswered);
        return answer;

        LibvirtAnswer<T> Refused(LibvirtError error) =>
            new(default, $"libvirt ({Uri}) refused {procedure.Name}: {error.Text}") { ErrorNumber = error.Number };

        LibvirtAnswer<T> Unanswered(string why) =>
            new(default, $"libvirt ({Uri}) did not answer {procedure.Name}{why}") { IsAnswered = false };
    }
}
