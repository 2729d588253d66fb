using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Fencing;

/// <summary>A record of the system event log (IPMI 2.0, section 32), and the ID of the one that follows it.</summary>
internal sealed record SelRecord(int Next, byte[] Bytes)
{
    /// <summary>Stands for the oldest record in a request.</summary>
    public const int First = 0;

    /// <summary>Stands for the newest record in a request. As <see cref="Next"/>, it means that none follows.</summary>
    public const int Last = 0xffff;

    public const int Length = 16;

    public int Id => Bytes[0] | (Bytes[1] << 8);

    /// <summary>Whether it is one of the records that <c>send_panic_events</c> in Linux writes.</summary>
    public bool IsPanic => IsCriticalStop || BeginsPanicText;

    // A system event of the sensor type "OS stop". An orderly shutdown has the same type and another offset.
    private bool IsCriticalStop => Bytes[2] == 0x02 && Bytes[10] == 0x20 && Bytes[12] == 0x6f && (Bytes[13] & 0x0f) == 1;

    // An OEM record with the BMC's address, the sequence number 0 and the first characters of the panic's message.
    private bool BeginsPanicText => Bytes is [_, _, 0xf0, 0x20, 0, >= (byte)' ' and <= (byte)'~', ..];
}

/// <summary>A BMC's system event log. A call throws an <see cref="IOException"/> if the BMC fails.</summary>
internal interface IEventLog
{
    /// <summary>The record; null if the log has no such record.</summary>
    Task<SelRecord?> GetAsync(NodeName node, int id);

    /// <summary>How many more records fit.</summary>
    Task<int> FreeRecordsAsync(NodeName node);
}

/// <summary>Finds a panic that was logged after a known record.</summary>
internal sealed record EventLogReader(NodeName Node, string Device, IEventLog Log)
{
    // Each record takes a session with the BMC, and a longer search would outlast the grace period.
    private const int MaxRecords = 32;

    public async Task<EventLogMark> MarkAsync() =>
        await Log.GetAsync(Node, SelRecord.Last).ConfigureAwait(false) is { } last
            ? new(Device, last.Id, Convert.ToHexString(last.Bytes))
            : new(Device, RecordId: null, "");

    public async Task<bool> ShowsPanicAfterAsync(EventLogMark mark)
    {
        var next = await FirstAfterAsync(mark).ConfigureAwait(false);
        for (var count = 0; count < MaxRecords && next != SelRecord.Last; count++)
        {
            var record = await Log.GetAsync(Node, next).ConfigureAwait(false);
            if (record is { IsPanic: true })
                return true;
            next = record?.Next ?? SelRecord.Last;
        }

        return false;
    }

    // If the marked record is gone, nothing shows which of the others are newer.
    private async Task<int> FirstAfterAsync(EventLogMark mark) => mark.RecordId is not { } id
        ? SelRecord.First
        : await Log.GetAsync(Node, id).ConfigureAwait(false) is { } marked
            && Convert.ToHexString(marked.Bytes) == mark.Record
            ? marked.Next
            : SelRecord.Last;
}
