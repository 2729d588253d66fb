using System.CommandLine;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using AkkaHa.Client;

namespace AkkaHa.Cli.Commands;

/// <summary><c>--json</c>: prints the API's JSON instead of a table.</summary>
internal static class JsonOption
{
    private static readonly JsonSerializerOptions _indented = new(ApiJson.Options) { WriteIndented = true };

    public static Option<bool> Create() => new("--json") { Description = "Print JSON in the API's format." };

    public static Task Write<T>(T value) => Console.Out.WriteLineAsync(Text(value));

    public static string Text<T>(T value) => JsonSerializer.Serialize(value, (JsonTypeInfo<T>)_indented.GetTypeInfo(typeof(T)));
}
