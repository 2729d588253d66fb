// A node that fences through a power distribution unit with an HTTP interface. Usage: HttpFenceDevice NODE.CONF
//
//   akkaha.fencing {
//     devices.rack {
//       type = http-pdu
//       url = "https://pdu.example/"
//       token-file = /etc/akkaha/pdu-token
//       outlets { pve1 = 1, pve2 = 2, pve3 = 3 }
//     }
//     nodes { pve1 = [[rack]], pve2 = [[rack]], pve3 = [[rack]] }
//   }
//
// The protocol is made up: GET and PUT of outlets/N with the body "on" or "off". Replace it with your vendor's.
using AkkaHa.Api;
using AkkaHa.Client;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing;
using AkkaHa.Node;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

if (args is not [var file])
{
    Console.Error.WriteLine("usage: HttpFenceDevice NODE.CONF");
    return 2;
}

var builder = Host.CreateApplicationBuilder();
builder.Services.AddAkkaHa(ha => ha.AddHoconFile(file).AddFenceDevice<HttpPdu>("http-pdu"));
builder.Services.AddHostedService<ApiService>().AddHostedService<StartupTest>();
await builder.Build().RunAsync();
return 0;

/// <summary>The base class adds timeouts and retries, and accepts "off" only after reading it back.</summary>
internal sealed class HttpPdu : PowerFenceDevice
{
    private readonly HttpClient _http;
    private readonly IReadOnlyDictionary<string, string> _outlets;

    public HttpPdu(FenceDeviceContext context, PluginSettings settings)
        : base(context)
    {
        if (!Uri.TryCreate(settings.GetString("url").TrimEnd('/') + '/', UriKind.Absolute, out var url))
            throw settings.Invalid("url", "is not a URL");
        _outlets = settings.GetMap("outlets");
        // One node would be switched off as the proof for the other, which keeps running.
        if (_outlets.Values.Distinct().Count() < _outlets.Count)
            throw settings.Invalid("outlets", "gives two nodes the same outlet");
        _http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = url };
        _http.DefaultRequestHeaders.Authorization = new("Bearer", settings.ReadSecretFile("token-file"));
    }

    protected override async Task<PowerState> ReadPowerAsync(NodeName node, CancellationToken stop) =>
        (await _http.GetStringAsync(Outlet(node), stop)).Trim() switch
        {
            "on" => PowerState.On,
            "off" => PowerState.Off,
            // Never guess "off": the node's resources would then start elsewhere.
            _ => PowerState.Unknown,
        };

    protected override async Task SetPowerAsync(NodeName node, bool on, CancellationToken stop)
    {
        using var response = await _http.PutAsync(Outlet(node), new StringContent(on ? "on" : "off"), stop);
        response.EnsureSuccessStatusCode();
    }

    private string Outlet(NodeName node) => _outlets.TryGetValue(node.Value, out var outlet)
        ? $"outlets/{Uri.EscapeDataString(outlet)}"
        : throw new InvalidOperationException($"Add {node} to the device's outlets.");
}

/// <summary>Reads every outlet once, as <c>akkaha fence test</c> does.</summary>
internal sealed class StartupTest(IAkkaHaClient cluster) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stop)
    {
        try
        {
            foreach (var result in (await cluster.TestFencingAsync(new FenceTestOrder(), stop)).Results)
                Console.WriteLine(result);
        }
        catch (AkkaHaException e)
        {
            // An exception in a background service would stop the host, and with it the node.
            Console.Error.WriteLine($"The fence devices were not tested: {e.Message}");
        }
    }
}
