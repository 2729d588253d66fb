using System.Text.RegularExpressions;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Devices.Storage;
using AkkaHa.Node.Checks;
using AkkaHa.Node.Hocon;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Reload;

/// <summary>The real files and devices behind a <see cref="ConfigStore"/>.</summary>
internal sealed partial class DaemonConfigHost(
    NodeSettings started, DeviceFactory devices, TimeProvider time, Action<NodeSettings> activate) : IConfigHost
{
    private readonly TaskScheduler _queue = new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler;
    private readonly TaskCompletionSource _retired = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public bool AuthenticatesPeers => started.Tls is not null;

    /// <summary>Completes when the node learns that it was removed.</summary>
    public Task Retired => _retired.Task;

    /// <summary>While this file exists, the daemon stays out of the cluster.</summary>
    public string RemovalMarker => Path.Combine(started.DataDirectory, "removed");

    public Task<T> RunAsync<T>(Func<T> work) =>
        Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.HideScheduler, _queue);

    public byte[]? Read(string path) =>
        !File.Exists(path) ? null : IsOwn(path) ? CheckedFile.ReadBytes(path) : File.ReadAllBytes(path);

    public void Write(string path, byte[] content)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        if (IsOwn(path))
            AtomicFile.Write(path, content, FileStyle.CheckedSecret);
        else
            SecretFile.Replace(path, content);
    }

    // Operators edit the other files, which therefore have no checksums.
    private bool IsOwn(string path) =>
        path.StartsWith(Path.Combine(started.DataDirectory, "config-"), StringComparison.Ordinal);

    public void Delete(string path) => File.Delete(path);

    public IEnumerable<string> List(string directory) =>
        Directory.Exists(directory) ? Directory.GetFiles(directory) : [];

    public void Activate(NodeSettings settings) => activate(settings);

    public void Retire() => _retired.TrySetResult();

    public IEnumerable<string> Check(
        NodeSettings running, NodeSettings next, IReadOnlyDictionary<string, byte[]> secrets)
    {
        // Devices read secrets by path, and the real files must not change before the commit.
        var copies = secrets.Keys.ToDictionary(
            path => path, path => Path.Combine(started.DataDirectory, "config-check", Path.GetFileName(path)));
        try
        {
            foreach (var (path, copy) in copies)
                Write(copy, secrets[path]);
            var source = new Config(Redirect(next.Source!.Value, copies).GetObject(), next.Source.SourceInfo);
            return NewProblemsAsync(running, SettingsReader.Read(source, started.File!, started.Plugins))
                .GetAwaiter().GetResult();
        }
        finally
        {
            foreach (var copy in copies.Values.Where(File.Exists))
                Delete(copy);
        }
    }

    private static HoconValue Redirect(HoconValue value, Dictionary<string, string> paths) => value switch
    {
        HoconText { Text: { } text } when paths.TryGetValue(text, out var copy) => new HoconText(value.Position, copy),
        HoconObject section => new HoconObject(
            value.Position,
            new(section.Fields.Select(entry => KeyValuePair.Create(entry.Key, Redirect(entry.Value, paths)))),
            section.HidesLower),
        _ => value,
    };

    // Existing problems must not block other changes.
    private async Task<List<string>> NewProblemsAsync(NodeSettings running, NodeSettings next)
    {
        var newStorages = StoragesOf(next).Except(StoragesOf(running));
        var storageProblems =
            Task.WhenAll(newStorages.Select(storage => StorageCheck.ProblemAsync(storage, devices.Tools)));
        var problems = await ProblemsAsync(next).ConfigureAwait(false);
        var known = problems.Count == 0 ? [] : await ProblemsAsync(running).ConfigureAwait(false);
        return
        [
            .. problems.ExceptBy(known.Select(WithoutPosition), WithoutPosition),
            .. (await storageProblems.ConfigureAwait(false)).OfType<string>(),
        ];
    }

    private async Task<List<string>> ProblemsAsync(NodeSettings settings) =>
    [
        .. settings.Doubts,
        .. new NodeCheck(settings, devices, devices.Tools, time).HostProblems(),
        .. await devices.FenceProblemsAsync(settings).ConfigureAwait(false),
    ];

    private static IEnumerable<StorageDefinition> StoragesOf(NodeSettings settings) =>
        settings.Storages.Values.Where(s => s.IsOn(settings.Node) && !settings.Self.IsArbiter).Select(s => s.Definition);

    private static string WithoutPosition(string problem) => LineNumber().Replace(problem, "");

    [GeneratedRegex(@"(?<=line |column |[:(,])\d+")]
    private static partial Regex LineNumber();
}
