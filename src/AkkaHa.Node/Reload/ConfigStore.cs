using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using AkkaHa.Cluster.ConfigSync;
using AkkaHa.Core.State;
using AkkaHa.Node.Settings;
using AkkaHa.Protocol.ConfigSync;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Node.Reload;

/// <summary>Validates, installs and reloads a node's configuration.</summary>
internal sealed class ConfigStore : IConfigStore
{
    // Fencing is excluded because each node may have its own route to a device.
    private static readonly string[] ClusterWideSections = ["akkaha.nodes", "akkaha.storage", "akkaha.placement"];

    private readonly NodeSettings _started;
    private readonly IConfigHost _host;
    private readonly ConfigFiles _files;
    private NodeSettings _running;
    private LoadedConfig _loaded;
    private ConfigRevision _revision;

    public ConfigStore(NodeSettings settings, IConfigHost host)
    {
        (_started, _running, _host, _files) = (settings, settings, host, new ConfigFiles(settings, host));
        _revision = _files.ReadRevision();
        try
        {
            _loaded = new(settings, settings.File is null ? null : _files.Load().Shared);
        }
        // The file was edited while the daemon started. The scan reports it.
        catch (SettingsException)
        {
            _loaded = new(settings, null);
        }
    }

    private NodeConfigResult Unchanged => new(_started.Node, _revision);

    public Task<T> RunAsync<T>(Func<T> work) => _host.RunAsync(work);

    public void Retire() => _host.Retire();

    public ConfigText Show() => new(_revision.Number, SharedText.HideSecrets(SharedOf(_loaded)));

    public ConfigScan Scan()
    {
        var files = _host.AuthenticatesPeers ? _files.Collect(_loaded) : [];
        var digests = ClusterWideSections
            .Select(name => new ConfigFile(name, [.. Encoding.UTF8.GetBytes(SettingsDiff.Section(_running, name))]))
            .Concat(files)
            .ToImmutableSortedDictionary(f => f.Name, f => Convert.ToHexString(SHA256.HashData(f.Content.AsSpan())));
        var restart = SettingsDiff.NeedRestart(_started, _running, _loaded.Settings) is { IsEmpty: false } keys
            ? $"{_started.Node} needs a restart for {string.Join(", ", keys)}: systemctl restart akkaha"
            : null;
        return new(new(_started.Node, _revision, digests), [.. new[] { UnappliedEdits(), restart }.OfType<string>()]);
    }

    public ConfigProposal Propose(ChangeConfig request)
    {
        RequireTls();
        if (request.BasedOn is { } basis && basis != _revision.Number)
            throw new SettingsException("The configuration was changed in the meantime. Nothing was changed.");
        var text = request.Text is { } given
            ? SharedText.RestoreSecrets(given, _loaded.Shared ?? "")
            : SharedOf(request.ReadsDisk ? _files.Load() : _loaded);
        var next = _files.Load(request.Without is { } node ? SharedText.Without(text, node, _running) : text);
        _ = SharedOf(next);
        if (request.Without is { } left && next.Settings.Nodes.ContainsKey(left))
            throw new SettingsException($"{left} is configured outside {SharedText.FileName}.");
        var named = _files.SecretsOf(next.Settings);
        if (request.Secrets.Find(secret => !named.Contains(secret.Name)) is { } unused)
            throw new SettingsException(
                $"{SharedText.FileName} does not use {_files.PathOf(unused.Name)}. Check the name.");
        var files = _files.Collect(next).RemoveAll(file => request.Secrets.Exists(secret => secret.Name == file.Name));
        return new(_revision, files.AddRange(request.Secrets), SettingsDiff.Change(_running, next.Settings));
    }

    public NodeConfigResult Stage(StageConfig request)
    {
        Install(request.Committed);
        var next = Open(request.Bundle);
        var secrets = request.Bundle.Files.Skip(1).Where(_files.Differs).ToList();
        var result = Validate(next, secrets);
        if (result.Changes.IsEmpty && (next.Shared != _loaded.Shared || _files.Differs(request.Bundle.Files[0])))
            result = result with { Changes = [$"~ {SharedText.FileName} (no running setting changes)"] };
        if (!request.IsDryRun)
            _files.Stage(request.Bundle);
        return result;
    }

    public NodeConfigResult Install(ConfigRevision revision) =>
        _files.Staged(revision) is { } bundle ? Import(bundle) : Unchanged;

    public NodeConfigResult Import(ConfigBundle bundle)
    {
        if (!bundle.Revision.IsAfter(_revision))
            return Unchanged;
        var next = Open(bundle);
        _files.Write(bundle);
        Activate(next);
        _files.MarkInstalled(bundle.Revision);
        _revision = bundle.Revision;
        return Unchanged;
    }

    public ConfigBundle Export()
    {
        RequireTls();
        return new(_revision, _files.Collect(_loaded));
    }

    public NodeConfigResult Reload(ClusterState state)
    {
        var next = _files.Load();
        if (SettingsDiff.Change(_running, next.Settings).Refusal(state) is { } refusal)
            throw new SettingsException(refusal);
        var result = Validate(next, []);
        Activate(next);
        return result;
    }

    /// <summary>
    /// Puts the platform's storages into effect, as <see cref="PlatformStorages.Read"/> has returned them.
    /// </summary>
    public void Follow(string storages)
    {
        PlatformStorages.Save(_loaded.Settings, storages);
        Activate(_loaded with { Settings = PlatformStorages.AddTo(_loaded.Settings) });
    }

    private LoadedConfig Open(ConfigBundle bundle)
    {
        RequireTls();
        if (bundle.Files is not [{ Name: SharedText.FileName } shared, ..])
            throw new SettingsException($"The files lack {SharedText.FileName}.");
        var next = _files.Load(Encoding.UTF8.GetString(shared.Content.AsSpan()));
        _ = SharedOf(next);
        return bundle.Files.Skip(1).FirstOrDefault(file => !ConfigFiles.IsSecretName(file.Name)) is { } outside
            ? throw new SettingsException($"{outside.Name} is not a file in the secrets directory.")
            : next;
    }

    private NodeConfigResult Validate(LoadedConfig config, List<ConfigFile> secrets)
    {
        var next = config.Settings;
        if (next.Node != _started.Node)
            throw new SettingsException($"akkaha.node is {next.Node}, but {_started.Node} cannot be renamed.");
        var contents = secrets.ToDictionary(secret => _files.PathOf(secret.Name), secret => secret.Content.ToArray());
        var problems = _host.Check(_loaded.Settings, next, contents).ToList();
        var mustAgree = SharedSettings.Of(_running).DifferencesTo(SharedSettings.Of(next), next.Node, hasGenesis: true);
        if (!mustAgree.IsEmpty && !next.SettingsMayDiffer)
        {
            problems.Add($"With the new {string.Join(", ", mustAgree.Select(text => text.Split(' ')[0]))}, a restarted node "
                + "could not rejoin. Set akkaha.settings-may-differ = on until all daemons are restarted.");
        }

        if (problems.Count > 0)
            throw new SettingsException(string.Join('\n', problems));
        return Unchanged with
        {
            Changes = [.. SettingsDiff.Lines(_running, next), .. secrets.Select(secret => $"~ {secret.Name}")],
            NeedRestart = SettingsDiff.NeedRestart(_started, _running, next),
        };
    }

    private void Activate(LoadedConfig next)
    {
        var merged = SettingsDiff.Merge(_running, next.Settings);
        _host.Activate(merged);
        (_running, _loaded) = (merged, next);
    }

    private string? UnappliedEdits()
    {
        try
        {
            var edited = _started.File is null ? _running : _files.Load().Settings;
            if (SettingsDiff.ChangedKeys(_running, edited) is not [_, ..] keys)
                return null;
            var advice = DisruptiveChanges.Of(_running, edited).FirstOrDefault()?.Text.TrimEnd('.')
                ?? "Run there: 'akkaha config apply' for all nodes, or 'systemctl reload akkaha' for that one";
            return $"The files of {_started.Node} have changes that are not applied ({string.Join(", ", keys.Take(3))}). "
                + advice;
        }
        // The message could quote a secret.
        catch (SettingsException)
        {
            return $"The files of {_started.Node} are invalid, so its daemon would not start. Run there: akkaha node check";
        }
    }

    private string SharedOf(LoadedConfig config) => config.Shared ?? throw new SettingsException(
        $"{_started.File} does not include {_files.PathOf(SharedText.FileName)}. Move the shared settings there, "
        + "or edit the files on each node and run 'systemctl reload akkaha'.");

    private void RequireTls()
    {
        if (!_host.AuthenticatesPeers)
        {
            throw new SettingsException("Nodes exchange configuration files only over TLS. Set akkaha.tls, "
                + "or edit the files on each node and run 'systemctl reload akkaha'.");
        }
    }
}
