using System.Text.Json;
using System.Text.Json.Serialization;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Protocol.Wire;
using AkkaHa.Protocol.Wire.Guests;
using Google.Protobuf;

namespace AkkaHa.Cli.Assess.Hosts;

/// <summary>The lines between two copies of the same program, so the format may change freely.</summary>
[JsonSourceGenerationOptions(
    Converters = [typeof(DefinitionConverter), typeof(DisksConverter), typeof(ReportConverter)])]
[JsonSerializable(typeof(SurveyRequest))]
[JsonSerializable(typeof(HostSurvey))]
[JsonSerializable(typeof(CheckRequest))]
[JsonSerializable(typeof(HostChecks))]
internal sealed partial class HostJson : JsonSerializerContext
{
    /// <summary>The core's records travel in the form that they have between daemons.</summary>
    internal abstract class WireConverter<T>(Func<T, IMessage> write, Func<byte[], T> read) : JsonConverter<T>
    {
        public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            read(reader.GetBytesFromBase64());

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
            writer.WriteBase64StringValue(write(value).ToByteArray());
    }

    internal sealed class DefinitionConverter() : WireConverter<ResourceDefinition>(
        guest => guest.ToWire(), bytes => ResourceDefinitionPb.Parser.ParseFrom(bytes).FromWire());

    internal sealed class DisksConverter() : WireConverter<GuestDisks>(
        DataMapping.Write, bytes => DataMapping.Read(GuestDisksPb.Parser.ParseFrom(bytes)));

    internal sealed class ReportConverter() : WireConverter<NodeReport>(
        report => report.ToWire(), bytes => NodeReportPb.Parser.ParseFrom(bytes).FromWire());
}
