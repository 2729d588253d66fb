using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Node.Hocon;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Reload;

/// <summary>Edits the text of the file that all nodes share.</summary>
internal static class SharedText
{
    public const string FileName = "cluster.conf";
    public const string Hidden = "\"<hidden>\"";

    private static readonly string[] SecretKeys =
        ["hook", "connection-string", "password", "passwd", "secret", "token"];

    public static bool IsSecret(string key) =>
        SecretKeys.Any(word => key.EndsWith(word, StringComparison.OrdinalIgnoreCase))
        && !key.Contains(".secret-files.", StringComparison.Ordinal);

    public static string HideSecrets(string text) =>
        new HoconEditor(text, FileName).Replace(span => IsSecret(KeyOf(span)) ? Hidden : null);

    /// <summary>Restores the values that <see cref="HideSecrets"/> hid, from the running text.</summary>
    public static string RestoreSecrets(string text, string running)
    {
        var (edited, original) = (new HoconEditor(text, FileName), new HoconEditor(running, FileName));
        return edited.Replace(span => edited.ValueOf(span) != Hidden ? null : original.ValueOf(
            original.Spans.LastOrDefault(old => old.Path.SequenceEqual(span.Path))
            ?? throw new SettingsException($"{KeyOf(span)} is {Hidden}, but has no earlier value. Write its value.")));
    }

    /// <summary>Deletes a node, and the fence devices and storages that no other node has.</summary>
    public static string Without(string text, NodeName node, NodeSettings settings)
    {
        var devices = settings.FenceLevels.ToLookup(n => n.Key == node, n => n.Value.SelectMany(level => level));
        var ownDevices = devices[true].SelectMany(d => d).Except(devices[false].SelectMany(d => d)).ToList();
        var templates = settings.Source!.SourceInfo.References.Select(reference => reference.To).ToList();
        return new HoconEditor(text, FileName).Remove(IsRemoved);

        bool IsRemoved(ImmutableList<string> path) => path switch
        {
            ["akkaha", "nodes", var name, ..] => name == node.Value,
            ["akkaha", "fencing", "nodes", var name, ..] => name == node.Value,
            ["akkaha", "fencing", "devices", _, "plugs" or "hosts", var name] when name == node.Value => true,
            ["akkaha", "fencing", "devices", var device, ..] =>
                ownDevices.Contains(device) && !templates.Exists(to => to.Take(4).SequenceEqual(path.Take(4))),
            ["akkaha", "storage", _, "nodes", var name] => name == node.Value,
            ["akkaha", "storage", var storage, ..] =>
                settings.Storages.GetValueOrDefault(storage)?.Nodes.SetEquals([node]) == true,
            _ => false,
        };
    }

    private static string KeyOf(HoconSpan span) => string.Join('.', span.Path);
}
