using System.Net;
using System.Net.Sockets;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Linux.Network;

/// <summary>Keeps the last known addresses of nodes in a file like <c>/etc/hosts</c>, and reports failing names.</summary>
internal sealed class NameMonitor
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(20);

    private readonly NodeName _self;
    private readonly string _file;
    private readonly SortedDictionary<string, IPAddress> _known = new(StringComparer.Ordinal);
    private string _saved;

    public NameMonitor(NodeName self, string file)
    {
        (_self, _file, _saved) = (self, file, HintFile.Read(file));
        foreach (var line in _saved.Split('\n'))
        {
            if (line.Split(' ') is [var text, var host] && IPAddress.TryParse(text, out var address))
                NodeAddresses.Remember(host, _known[host] = address);
        }
    }

    public IReadOnlyList<Problem> Problems { get; private set; } = [];

    public Func<string, CancellationToken, Task<IPAddress>> LookUp { get; init; } = NodeAddresses.LookUpAsync;

    public async Task RunAsync(Func<IEnumerable<string>> hosts, TimeProvider time, CancellationToken stop)
    {
        while (true)
        {
            await PollAsync(hosts(), stop).ConfigureAwait(false);
            await Task.Delay(Interval, time, stop).ConfigureAwait(false);
        }
    }

    public async Task PollAsync(IEnumerable<string> hosts, CancellationToken stop)
    {
        var lookups = hosts.Distinct().Where(host => !IPAddress.TryParse(host, out _))
            .Select(host => (Host: host, Result: LookUp(host, stop))).ToList();
        List<string> failed = [];
        foreach (var (host, result) in lookups)
        {
            try
            {
                NodeAddresses.Remember(host, _known[host] = await result.ConfigureAwait(false));
            }
            catch (SocketException)
            {
                failed.Add(_known.TryGetValue(host, out var last) ? $"{host} (it uses {last}, as last known)" : host);
            }
        }

        var text = $"{_self} cannot resolve {string.Join(", ", failed)}. Repair DNS, or add the names to /etc/hosts";
        Problems = failed.Count == 0 ? [] : [new(ProblemKinds.NameUnresolved, _self.Value, text) { Node = _self }];
        var lines = string.Concat(_known.Select(each => $"{each.Value} {each.Key}\n"));
        if (lines != _saved)
            await HintFile.WriteAsync(_file, _saved = lines).ConfigureAwait(false);
    }
}
