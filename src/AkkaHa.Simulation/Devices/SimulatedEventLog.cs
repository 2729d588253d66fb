using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Devices;

/// <summary>The event log of a machine's BMC. Once it is full, it drops new records.</summary>
internal sealed class SimulatedEventLog(Machine machine)
{
    private const byte OsStop = 0x20;
    private const byte OsBoot = 0x1f;

    // Every machine has panicked before, in some earlier boot.
    private readonly List<byte[]> _records = [Record(id: 1, time: 0, OsStop)];
    private byte _time;

    public int Capacity { get; set; } = 64;

    public void NotePanic() => Add(OsStop);

    public void NoteBoot() => Add(OsBoot);

    public void Clear() => _records.Clear();

    /// <summary>The log that a node finds at the address of this machine's BMC.</summary>
    public IEventLog ReadBy(Machine user) => new Connection(machine, user);

    private static byte[] Record(int id, byte time, byte sensorType) =>
        [(byte)id, 0, 2, time, 0, 0, 0, 0x41, 0, 4, sensorType, 0, 0x6f, 0xa1, 0, 0];

    private void Add(byte sensorType)
    {
        if (_records.Count < Capacity)
            _records.Add(Record(_records.Count + 1, ++_time, sensorType));
    }

    private SelRecord? Get(int id)
    {
        var number = id == SelRecord.Last ? _records.Count : Math.Max(id, 1);
        return number < 1 || number > _records.Count
            ? null
            : new(number == _records.Count ? SelRecord.Last : number + 1, _records[number - 1]);
    }

    private sealed class Connection(Machine machine, Machine user) : IEventLog
    {
        private SimulatedEventLog Log => (machine.BmcWiredTo ?? machine).EventLog;

        public Task<SelRecord?> GetAsync(NodeName node, int id) => machine.Bmc.Ask(user, () => Log.Get(id));

        public Task<int> FreeRecordsAsync(NodeName node) => machine.Bmc.Ask(user, () => Log.Capacity - Log._records.Count);
    }
}
