using Akka.Actor;
using Akka.Persistence;
using AkkaHa.Simulation.Persistence;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Tests.World;

/// <summary>The simulated disk behaves like the table of a real journal.</summary>
public sealed class DiskTests
{
    private readonly SimulatedDisk _disk = new("n1", new Chance(1, "disk"), new Trace(() => TimeSpan.Zero, null));

    [Fact]
    public void A_late_write_of_a_terminated_system_fails_and_leaves_the_newer_entry()
    {
        var late = _disk.Begin([Event(1, "old")]);
        _disk.Finish(_disk.Begin([Event(1, "new")]));

        Assert.Throws<IOException>(() => _disk.Finish(late));

        Assert.Equal("new", Assert.Single(_disk.Read("log")).Payload);
    }

    [Fact]
    public void An_interrupted_write_does_not_mix_with_the_writes_of_the_next_system()
    {
        for (var time = 0; time < 20; time++)
            _disk.Begin([Event(1, "old")]);
        _disk.Finish(_disk.Begin([Event(1, "new")]));

        _disk.Interrupt();

        Assert.Equal("new", Assert.Single(_disk.Read("log")).Payload);
    }

    private static StoredEvent Event(long number, string payload) => new(payload, number);

    private sealed record StoredEvent(object Payload, long SequenceNr) : IPersistentRepresentation
    {
        public string Manifest => "";

        public string PersistenceId => "log";

        public long Timestamp => 0;

        public string WriterGuid => "";

        public bool IsDeleted => false;

        public IActorRef Sender => ActorRefs.NoSender!;

        public IPersistentRepresentation Update(long sequenceNr, string persistenceId, bool isDeleted, IActorRef sender, string writerGuid) => this;

        public IPersistentRepresentation WithManifest(string manifest) => this;

        public IPersistentRepresentation WithPayload(object payload) => this;

        public IPersistentRepresentation WithTimestamp(long timestamp) => this;
    }
}
