using Akka.Actor;
using Akka.Remote.Transport;
using AkkaHa.Node.Remoting;
using AkkaHa.Simulation.Engine;
using Google.Protobuf;

namespace AkkaHa.Simulation.Network;

/// <summary>A connection between the actor systems of two hosts.</summary>
internal sealed class SimulatedConnection
{
    private readonly SimulatedNetwork _network;

    /// <summary>
    /// The dialling side gets its own <paramref name="port"/>, because Akka.NET distinguishes connections by address.
    /// </summary>
    public SimulatedConnection(SimulatedNetwork network, SimulatedTransport dialler, int port, SimulatedTransport dialled)
    {
        _network = network;
        Dialler = new End(this, dialler, dialler.Address.WithPort(port), dialled, dialled.Address);
        Dialled = new End(this, dialled, dialled.Address, dialler, dialler.Address.WithPort(port));
    }

    public End Dialler { get; }

    public End Dialled { get; }

    /// <summary>The host's kernel closes the connection, and notifies the peer if the link allows it.</summary>
    public void Close(string host)
    {
        foreach (var end in EndsAt(host))
            end.Close();
    }

    /// <summary>
    /// The host loses power, and the peer is not notified. After its reboot, the host rejects frames of this
    /// connection.
    /// </summary>
    public void Forget(string host)
    {
        foreach (var end in EndsAt(host))
            end.Forget();
    }

    /// <summary>
    /// The dialling side sees the break at once. Its frames in flight reach the peer later, followed by the end of the
    /// stream.
    /// </summary>
    public void BreakWithLateFrames(TimeSpan lateness)
    {
        var late = Dialler.Out.End();
        Dialler.Fail();
        Dialled.Out.End();
        new VirtualTimer(Dialled.Transport.Process, () =>
        {
            foreach (var frame in late)
                Dialled.Receive(frame);
            Dialled.Receive(null);
        }).Change(lateness, TimeSpan.Zero);
    }

    private IEnumerable<End> EndsAt(string host) => new[] { Dialler, Dialled }.Where(e => e.Transport.Host == host && !e.IsClosed);

    /// <summary>One side of a connection.</summary>
    internal sealed class End : AssociationHandle
    {
        // The first byte of Akka.Remote's frames with actor messages. Its control frames begin with another byte.
        private const byte MessageTag = 10;

        private readonly SimulatedConnection _connection;
        private readonly Queue<IHandleEvent> _early = [];
        private readonly Queue<object?> _arrived = [];
        private readonly Action _drain;
        private VirtualTimer? _drainTimer;
        private TimeSpan _lastRemoteReceive = TimeSpan.MinValue;
        private IHandleEventListener? _reader;

        public End(SimulatedConnection connection, SimulatedTransport here, Address local, SimulatedTransport there, Address remote)
            : base(local, remote)
        {
            _connection = connection;
            Transport = here;
            _drain = Drain;
            var network = connection._network;
            Out = new SimulatedStream(
                network.Link(here.Host, there.Host), network.Process, frame => Other.Receive(frame))
            {
                IsRefused = () => Other.IsForgotten,
                OnRefused = () => Transport.Process.Execute(Fail),
            };
            ReadHandlerSource.Task.ContinueWith(
                task =>
                {
                    _reader = task.Result;
                    while (_early.TryDequeue(out var early))
                        _reader.Notify(early);
                },
                CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
        }

        public SimulatedTransport Transport { get; }

        public SimulatedTransport There => Other.Transport;

        public bool HasHandshake { get; private set; }

        public TimeSpan? ReceivedAt { get; private set; }

        public bool IsAborted { get; private set; }

        public SimulatedStream Out { get; }

        public bool IsClosed { get; private set; }

        /// <summary>Whether its host has lost power, and no longer knows the connection.</summary>
        public bool IsForgotten { get; private set; }

        private End Other => this == _connection.Dialler ? _connection.Dialled : _connection.Dialler;

        public override bool Write(ByteString payload)
        {
            if (IsClosed)
                return false;
            if (payload[0] == MessageTag)
                Transport.ShortcutTo(There.ActorRefs.DefaultAddress).RemoteUses(this);
            if (Transport.OutgoingSignpost is { } signpost)
            {
                signpost.Connection = this;
                Transport.OutgoingSignpost = null;
            }

            Out.Send(payload);
            return true;
        }

        /// <summary>Sends a message without serializing it.</summary>
        public void HandOver(Parcel parcel) => Out.Send(parcel);

        [Obsolete("Akka.NET's own: the method with a reason calls it.")]
        public override void Disassociate() => Close();

        public void Close()
        {
            if (IsClosed)
                return;
            IsClosed = true;
            Out.Send(null);
            _connection._network.Ended(_connection);
        }

        /// <summary>
        /// A frame reaches the kernel: bytes for Akka.Remote, a <see cref="Parcel"/>, or null for the end of the
        /// stream.
        /// </summary>
        public void Receive(object? frame)
        {
            _arrived.Enqueue(frame);
            Transport.Process.ExecuteNow(_drain);
        }

        /// <summary>This side learns that the connection is lost.</summary>
        public void Fail()
        {
            if (IsClosed)
                return;
            IsClosed = true;
            Out.End();
            Notify(new Disassociated(DisassociateInfo.Unknown));
            _connection._network.Ended(_connection);
        }

        /// <summary>Aborts the connection from this side, regardless of frames in flight.</summary>
        public void Abort()
        {
            if (IsClosed)
                return;
            IsAborted = true;
            Close();
            Notify(new Disassociated(DisassociateInfo.Unknown));
        }

        public void Forget()
        {
            IsClosed = IsForgotten = true;
            Out.End();
        }

        private void Drain()
        {
            while (_arrived.TryPeek(out var frame))
            {
                // To keep the order: Akka.Remote has delivered its earlier messages only once time has advanced.
                if (frame is Parcel && !IsClosed && !Transport.Process.HasDone(_lastRemoteReceive))
                {
                    _drainTimer ??= new VirtualTimer(Transport.Process, _drain);
                    _drainTimer.Change(TimeSpan.FromTicks(1), TimeSpan.Zero);
                    return;
                }

                _arrived.Dequeue();
                if (IsClosed)
                    continue;
                if (frame is not null)
                    ReceivedAt = Transport.Process.Loop.Elapsed;
                if (!HasHandshake && frame is ByteString handshake && !AcceptHandshake(handshake))
                {
                    Abort();
                    continue;
                }

                switch (frame)
                {
                    case Parcel parcel:
                        Transport.Deliver(parcel);
                        break;
                    case ByteString bytes:
                        _lastRemoteReceive = Transport.Process.Loop.Elapsed;
                        Notify(new InboundPayload(bytes));
                        break;
                    default:
                        Fail();
                        break;
                }
            }
        }

        private bool AcceptHandshake(ByteString handshake)
        {
            if (Introduction.Parser.ParseFrom(handshake).Instruction?.Handshake is not { } peer)
                return true;
            HasHandshake = true;
            return Transport.Callers.AcceptHandshake(peer, isOutbound: this == _connection.Dialler);
        }

        private void Notify(IHandleEvent what)
        {
            if (_reader is null)
                _early.Enqueue(what);
            else
                _reader.Notify(what);
        }
    }
}
