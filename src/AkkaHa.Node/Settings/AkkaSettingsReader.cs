using System.Collections.Immutable;
using Akka.Cluster.Tools.Singleton;
using Akka.Configuration.Hocon;
using Akka.Coordination;
using Akka.Event;
using Akka.Persistence;
using AkkaHa.Node.Hocon;
using AkkaHa.Node.Hocon.Syntax;
using Config = Akka.Configuration.Config;
using HoconObject = AkkaHa.Node.Hocon.HoconObject;
using HoconValue = AkkaHa.Node.Hocon.HoconValue;

namespace AkkaHa.Node.Settings;

/// <summary>
/// Reads the Akka.NET settings of a node's file: everything outside <c>akkaha</c>. Akka.NET gets parsed values instead
/// of text, because its own parser misreads many errors.
/// </summary>
internal sealed class AkkaSettingsReader
{
    /// <summary>Akka.NET's built-in settings, with their defaults.</summary>
    private static readonly Lazy<HoconObject> Known = new(() => new[]
        {
            typeof(Akka.Actor.ActorSystem), typeof(Akka.Remote.RemoteSettings), typeof(Akka.Cluster.Cluster),
            typeof(ClusterSingletonManager), typeof(Lease), typeof(Persistence),
        }
        .SelectMany(type => type.Assembly.GetManifestResourceNames().Where(name => name.EndsWith(".conf", StringComparison.Ordinal))
            .Select(name => HoconConfigurationFactory.FromResource(name, type.Assembly).Value))
        .Aggregate((lower, upper) => upper.Over(lower)));

    private readonly ImmutableList<string>.Builder _warnings = ImmutableList.CreateBuilder<string>();

    /// <exception cref="SettingsException">The file sets a reserved key, or a value has the wrong type.</exception>
    public static (Config Settings, ImmutableList<string> Warnings) Read(HoconObject file)
    {
        var reader = new AkkaSettingsReader();
        if (file.TryGet("akka", out var akka))
            reader.Check(akka, Known.Value.Fields["akka"], ["akka"]);
        var outside = new HoconObject(file.Position, new(file.Fields.Where(f => f.Key != "akkaha")));
        return (new Config(new HoconRoot(ToAkka(outside))), reader._warnings.ToImmutable());
    }

    /// <summary>Checks a value against Akka.NET's default, <paramref name="known"/>, if there is one.</summary>
    private void Check(HoconValue value, HoconValue? known, ImmutableList<string> path)
    {
        if (value is not HoconObject fields)
        {
            if (ReservedSettings.ReasonAgainst(path) is { } reason)
                throw new SettingsException($"{value.Position}: {PathExpression.Render(path)} cannot be set: {reason}.");
            if ((Expected(value, known) ?? ExpectedLevel(value, path[^1])) is { } expected)
                throw new SettingsException($"{value.Position}: {PathExpression.Render(path)} is {value.Kind}; expected {expected}.");
            return;
        }

        if (known is not (null or HoconObject))
            throw new SettingsException($"{value.Position}: {PathExpression.Render(path)} is an object; expected {known.Kind}.");
        var others = (known as HoconObject)?.Fields;
        foreach (var key in fields.Fields.Keys)
        {
            if (!fields.TryGet(key, out var inner))
                continue;
            var below = others?.GetValueOrDefault(key);
            var keyPath = path.Add(key);
            Check(inner, below, keyPath);
            if (below is null && others is { Count: > 0 })
                _warnings.Add(
                    $"{inner.Position}: {PathExpression.Render(keyPath)} is not a built-in Akka.NET setting"
                    + (Spelling.Nearest(key, others.Keys) is { } meant ? $"; did you mean {meant}?" : ""));
        }
    }

    private static string? Expected(HoconValue value, HoconValue? known) => (known, value) switch
    {
        (HoconObject, _) => "an object",
        (HoconList, not HoconList) => "a list",
        (HoconText, HoconList) => "a single value",
        (HoconText { Text: { } usual }, HoconText { Text: { } text }) when IsQuantity(usual) && !IsQuantity(text) =>
            $"a value such as {usual}",
        _ => null,
    };

    private static string? ExpectedLevel(HoconValue value, string key)
    {
        if (value is not HoconText { Text: { } level } || !key.EndsWith("loglevel", StringComparison.Ordinal))
            return null;
        try
        {
            Logging.LogLevelFor(level);
            return null;
        }
        catch (ArgumentException)
        {
            return "DEBUG, INFO, WARNING, ERROR or OFF";
        }
    }

    // Most times, sizes and counts can also be switched off.
    private static bool IsQuantity(string text) => text is "on" or "off" or "true" or "false" or "infinite" or "unlimited"
        || Conversions.TryDouble(text, out _) || Conversions.TryDuration(text, out _) || Conversions.TryByteSize(text, out _);

    private static Akka.Configuration.Hocon.HoconValue ToAkka(HoconValue value)
    {
        var converted = new Akka.Configuration.Hocon.HoconValue();
        switch (value)
        {
            case HoconText text:
                converted.AppendValue(new HoconLiteral { Value = text.Text ?? "null" });
                break;
            case HoconList list:
                var items = new HoconArray();
                items.AddRange(list.Items.Select(ToAkka));
                converted.AppendValue(items);
                break;
            case HoconObject fields:
                var target = new Akka.Configuration.Hocon.HoconObject();
                foreach (var key in fields.Fields.Keys)
                {
                    if (fields.TryGet(key, out var field))
                        target.Items[key] = ToAkka(field);
                }

                converted.AppendValue(target);
                break;
        }

        return converted;
    }
}
