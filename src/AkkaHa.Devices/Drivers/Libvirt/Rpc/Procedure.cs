namespace AkkaHa.Devices.Drivers.Libvirt.Rpc;

/// <summary>A procedure in libvirt's <c>remote_protocol.x</c> or <c>qemu_protocol.x</c>. They never change.</summary>
/// <param name="Number">Its number in its program.</param>
/// <param name="Name">Its name in libvirt's API, for messages.</param>
/// <param name="Program">The number of its program.</param>
internal sealed record Procedure(int Number, string Name, int Program = Procedure.RemoteProgram)
{
    private const int RemoteProgram = 0x20008086;
    private const int QemuProgram = 0x20008087;

    public static readonly Procedure Open = new(1, "virConnectOpen");
    public static readonly Procedure GetCapabilities = new(7, "virConnectGetCapabilities");
    public static readonly Procedure Create = new(10, "virDomainCreateXML");
    public static readonly Procedure Define = new(11, "virDomainDefineXML");
    public static readonly Procedure Destroy = new(12, "virDomainDestroy");
    public static readonly Procedure GetXml = new(14, "virDomainGetXMLDesc");
    public static readonly Procedure GetAutostart = new(15, "virDomainGetAutostart");
    public static readonly Procedure FindByName = new(23, "virDomainLookupByName");
    public static readonly Procedure FindByUuid = new(24, "virDomainLookupByUUID");
    public static readonly Procedure Resume = new(28, "virDomainResume");
    public static readonly Procedure SetAutostart = new(29, "virDomainSetAutostart");
    public static readonly Procedure ListAuthentications = new(66, "auth-list");
    public static readonly Procedure AuthenticateWithPolkit = new(70, "auth-polkit");
    public static readonly Procedure IsPersistent = new(151, "virDomainIsPersistent");
    public static readonly Procedure GetLibraryVersion = new(157, "virConnectGetLibVersion");
    public static readonly Procedure AbortJob = new(164, "virDomainAbortJob");
    public static readonly Procedure SetMaxDowntime = new(166, "virDomainMigrateSetMaxDowntime");
    public static readonly Procedure HasManagedSave = new(183, "virDomainHasManagedSaveImage");
    public static readonly Procedure Start = new(196, "virDomainCreateWithFlags");
    public static readonly Procedure Undefine = new(231, "virDomainUndefineFlags");
    public static readonly Procedure Reset = new(245, "virDomainReset");
    public static readonly Procedure Shutdown = new(258, "virDomainShutdownFlags");
    public static readonly Procedure SetMetadata = new(264, "virDomainSetMetadata");
    public static readonly Procedure ListDomains = new(273, "virConnectListAllDomains");
    public static readonly Procedure GetJob = new(298, "virDomainGetJobStats");
    public static readonly Procedure Subscribe = new(316, "virConnectDomainEventRegisterAny");
    public static readonly Procedure LifecycleEvent = new(318, "lifecycle event");
    public static readonly Procedure IoErrorEvent = new(322, "I/O error event");
    public static readonly Procedure GetDomainCapabilities = new(342, "virConnectGetDomainCapabilities");
    public static readonly Procedure GetStates = new(344, "virDomainListGetStats");
    public static readonly Procedure AskMonitor = new(1, "virDomainQemuMonitorCommand", QemuProgram);
    public static readonly Procedure AskAgent = new(3, "virDomainQemuAgentCommand", QemuProgram);
}
