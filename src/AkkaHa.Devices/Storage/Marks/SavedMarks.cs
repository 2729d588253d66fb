using System.Text.Json;
using System.Text.Json.Serialization;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Core.Node;

namespace AkkaHa.Devices.Storage.Marks;

/// <summary>Keeps the known marks across boots, so that they can be compared after the whole site was off.</summary>
/// <param name="saved">What an earlier daemon has written; empty if nothing.</param>
/// <param name="write">Replaces that.</param>
/// <param name="now">A monotonic clock.</param>
internal sealed partial class SavedMarks(string saved, Func<string, Task> write, Func<TimeSpan> now)
{
    // Counts change all the time, and the system disk may be an SD card. A new verdict is saved at once.
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);

    private Task _writing = Task.CompletedTask;
    private (TimeSpan At, int Missed)? _saved;

    private sealed record Row(string Storage, string Node, long Series, long Count, bool IsMissed);

    private sealed record Content(Guid Cluster, List<Row> Marks);

    public MarkMemory Memory { get; private set; } = Load(saved);

    public void Save(MarkMemory memory)
    {
        Memory = memory;
        var missed = memory.Ledgers.Values.Sum(ledger => ledger.Missed.Count);
        var isDue = _saved is not { } last || last.Missed != missed || now() - last.At >= Interval;
        if (!isDue || !_writing.IsCompleted || memory.Ledgers.IsEmpty)
            return;
        var rows =
            from storage in memory.Ledgers
            from mark in storage.Value.Known
            let series = mark.Series
            let isMissed = storage.Value.Missed.Contains(series)
            select new Row(storage.Key, series.Node.Value, series.Number, mark.Count, isMissed);
        var text = JsonSerializer.Serialize(new Content(memory.Cluster, [.. rows]), MarksJson.Default.Content);
        (_saved, _writing) = ((now(), missed), write(text));
    }

    private static MarkMemory Load(string text)
    {
        try
        {
            return text.Length > 0
                && JsonSerializer.Deserialize(text, MarksJson.Default.Content) is { } content
                    ? content.Marks.OfType<Row>().Aggregate(MarkMemory.Empty with { Cluster = content.Cluster }, Add)
                    : MarkMemory.Empty;
        }
        catch (Exception e) when (e is JsonException or FormatException or ArgumentException)
        {
            // The other nodes send what they know.
            return MarkMemory.Empty;
        }
    }

    private static MarkMemory Add(MarkMemory memory, Row row)
    {
        var series = new MarkSeries(new NodeName(row.Node), row.Series);
        return memory.With(row.Storage, ledger => ledger.Heard([new(series, row.Count)], row.IsMissed ? series : null));
    }

    [JsonSourceGenerationOptions(RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
    [JsonSerializable(typeof(Content))]
    private sealed partial class MarksJson : JsonSerializerContext;
}
