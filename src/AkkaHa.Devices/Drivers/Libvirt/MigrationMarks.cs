using System.Collections.Concurrent;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Drivers.Libvirt;

/// <summary>
/// Marks AkkaHa's outgoing and incoming migrations. The marks are files, so that the next daemon finds them.
/// </summary>
internal sealed class MigrationMarks(string runDirectory)
{
    private readonly ConcurrentDictionary<string, Token> _refused = new(StringComparer.Ordinal);

    public ConcurrentDictionary<string, bool> MigratedAway { get; } = new(StringComparer.Ordinal);

    public void NoteSending(string name, string address) => File.WriteAllText(SendingOf(name), address);

    public bool IsSending(string name) => File.Exists(SendingOf(name));

    public void ForgetSending(string name) => Forget(SendingOf(name));

    public void NoteArrival(string name, Token token) => File.WriteAllText(ArrivalOf(name), GuestToken.Format(token));

    public void ForgetArrival(string name) => Forget(ArrivalOf(name));

    /// <summary>Whether a paused guest arrived by migration and has never run here.</summary>
    public bool IsArrival(LibvirtGuest guest) => ExpectedToken(guest.Name) is { } token && guest.Token == token;

    public bool IsRefused(LibvirtGuest guest) =>
        _refused.TryGetValue(guest.Name, out var token) && guest.Token == token;

    /// <summary>
    /// Cancels an incoming migration. The source's libvirt may send the guest anyway, which is then killed as soon as
    /// it is found.
    /// </summary>
    public void RefuseArrival(ResourceId id)
    {
        var name = VmDefinition.NameOf(id);
        if (ExpectedToken(name) is not { } token)
            return;
        _refused[name] = token;
        Forget(ArrivalOf(name));
    }

    public LibvirtDestination? DestinationOf(LibvirtGuest guest) =>
        BestEffort.ReadText(SendingOf(guest.Name)) is { } text ? LibvirtDestination.Parse(text) : null;

    private string ArrivalOf(string name) => Path.Combine(runDirectory, name + ".arrival");

    private string SendingOf(string name) => Path.Combine(runDirectory, name + ".sending");

    private Token? ExpectedToken(string name) =>
        BestEffort.ReadText(ArrivalOf(name)) is { } text ? GuestToken.Parse(text) : null;

    // If this fails, the next poll retries.
    private static void Forget(string mark) => BestEffort.Delete(mark);
}
