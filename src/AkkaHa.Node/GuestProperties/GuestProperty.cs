using AkkaHa.Client;
using AkkaHa.Core.Model;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node.GuestProperties;

/// <summary>An option of <c>add</c> and <c>set</c>.</summary>
internal sealed record GuestOption(string Name, string Help, Func<ResourceDefinition, string, ResourceDefinition> Apply);

/// <summary>One property of a guest, in each form in which operators read and write it.</summary>
internal abstract record GuestProperty
{
    public GuestOption? Option { get; init; }

    public Action<ResourceDefinition, Guest> ToApi { get; init; } = (_, _) => { };

    public Func<ResourceDefinition, Guest, ResourceDefinition> FromApi { get; init; } = (guest, _) => guest;

    public Func<ResourceDefinition, Section, ResourceDefinition> FromFile { get; init; } = (guest, _) => guest;

    /// <summary>Its line in <c>resource show</c>, if it has one.</summary>
    public Func<ResourceDefinition, IEnumerable<(string Key, string Value)>> Lines { get; init; } = _ => [];
}

/// <summary>Builds a <see cref="GuestProperty"/> from a getter and a setter on the definition.</summary>
internal sealed record GuestProperty<T>(Func<ResourceDefinition, T> Get, Func<ResourceDefinition, T, ResourceDefinition> Set)
    : GuestProperty
{
    public GuestProperty<T> InApi(Func<Guest, T> read, Action<Guest, T> write) => this with
    {
        FromApi = (guest, json) => Set(guest, read(json)),
        ToApi = (guest, json) => write(json, Get(guest)),
    };

    /// <summary>Makes it a key of the file that <c>--from</c> names.</summary>
    public GuestProperty<T> InFile(string key, Func<Section, string, T> read) =>
        this with { FromFile = (guest, file) => file.Has(key) ? Set(guest, read(file, key)) : guest };

    /// <summary>Makes it an option. The parser gets the value and the option's name.</summary>
    public GuestProperty<T> AsOption(string name, Func<string, string, T> parse, string help) =>
        this with { Option = new(name, help, (guest, text) => Set(guest, parse(text, name))) };

    /// <summary>Lists it in <c>resource show</c>, unless the format returns null.</summary>
    public GuestProperty<T> Shown(string label, Func<T, object?> format) => this with
    {
        Lines = guest => format(Get(guest)) is { } value ? [(label, FormattableString.Invariant($"{value}"))] : [],
    };
}
