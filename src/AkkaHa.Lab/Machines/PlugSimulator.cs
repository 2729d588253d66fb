using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Devices.Processes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Hosting;

namespace AkkaHa.Lab.Machines;

/// <summary>The firmware that a <see cref="PlugSimulator"/> imitates.</summary>
internal enum PlugFirmware
{
    ShellyFirstGeneration,
    ShellyRpc,
    Tasmota,
}

/// <summary>A smart plug with one relay that feeds a lab machine. It follows the vendors' documentation.</summary>
internal sealed class PlugSimulator(BmcSettings settings, PlugFirmware firmware, IToolRunner tools)
{
    private const string Realm = "shellyplusplugs-000000000001";
    private const string Nonce = "60dc59c6";

    private static readonly TimeSpan ScriptTimeout = TimeSpan.FromSeconds(20);

    private bool _isOn = true;

    /// <summary>The replies to queries of settings, by path or by Tasmota's command.</summary>
    public ConcurrentDictionary<string, string> Settings { get; } = new()
    {
        ["/settings/relay/0"] = """{"default_state": "last", "auto_on": 0, "auto_off": 0, "schedule": false}""",
        ["/rpc/Switch.GetConfig"] = """{"id": 0, "initial_state": "restore_last", "auto_on": false, "auto_off": false}""",
        ["/rpc/Schedule.List"] = """{"jobs": [], "rev": 0}""",
        ["PowerOnState"] = """{"PowerOnState": 3}""",
        ["PowerLock"] = """{"PowerLock": "0"}""",
        ["PulseTime1"] = """{"PulseTime1": {"Set": 0, "Remaining": 0}}""",
        ["Timers"] = """{"Timers": "ON", "Timer1": {"Enable": 0, "Output": 1, "Action": 0}}""",
    };

    /// <summary>With one, it redirects to HTTPS, as a Shelly does that was shipped with firmware 2.0.</summary>
    public X509Certificate2? Certificate { get; init; }

    /// <summary>The statuses with which it turns away the next logins: 429, or 401 for a stale nonce.</summary>
    public ConcurrentQueue<int> Deferrals { get; } = new();

    /// <summary>The address that Tasmota takes for its own. It differs behind NAT.</summary>
    public string OwnAddress { get; set; } = settings.Address;

    /// <summary>Each of three consecutive machines has another firmware.</summary>
    public static PlugFirmware FirmwareOf(int machine) => (PlugFirmware)((machine - 1) % 3);

    public static void CreatePassword(BmcSettings plug)
    {
        Directory.CreateDirectory(plug.DirectoryPath);
        SecretFile.Write(Path.Combine(plug.DirectoryPath, "password"), Encoding.UTF8.GetBytes(plug.Password));
    }

    /// <summary>Serves the plugs of the lab in a directory until cancelled.</summary>
    public static async Task<int> RunAsync(string labDirectory, TimeProvider time, CancellationToken stop)
    {
        var plan = LabPlan.Load(labDirectory);
        var plugs = plan.Nodes.Select(
            node => new PlugSimulator(plan.Bmc(node), FirmwareOf(LabPlan.Number(node)), new ToolRunner(time)));
        await Task.WhenAll(plugs.Select(plug => plug.Server().RunAsync(stop))).ConfigureAwait(false);
        return 0;
    }

    public WebApplication Server()
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrel(kestrel =>
        {
            kestrel.Listen(IPAddress.Parse(settings.Address), settings.Port);
            if (Certificate is not null)
                kestrel.Listen(IPAddress.Parse(settings.Address), 0, listener => listener.UseHttps(Certificate));
        });
        var server = builder.Build();
        server.Use(next => http => Certificate is null || http.Request.IsHttps ? next(http) : Redirect(http, server));
        server.Run(AnswerAsync);
        return server;
    }

    private static string Hash(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    private static string Json(bool flag) => flag ? "true" : "false";

    private static Task Redirect(HttpContext http, WebApplication server)
    {
        var target = $"{server.Urls.Last()}{http.Request.Path}{http.Request.QueryString}";
        http.Response.Redirect(target, permanent: false, preserveMethod: true);
        return Task.CompletedTask;
    }

    private async Task AnswerAsync(HttpContext http)
    {
        var request = http.Request;
        if (firmware == PlugFirmware.Tasmota && request.GetTypedHeaders().Referer?.Host != OwnAddress)
        {
            http.Abort();
            return;
        }

        string? body;
        if (firmware != PlugFirmware.Tasmota && request.Path == "/shelly")
        {
            body = firmware == PlugFirmware.ShellyRpc ? """{"gen": 2, "auth_en": true}""" : """{"auth": true}""";
        }
        else if (Deferrals.TryDequeue(out var status))
        {
            http.Response.StatusCode = status;
            if (status == StatusCodes.Status401Unauthorized)
                http.Response.Headers.WWWAuthenticate = $"{Challenge()}, stale=true";
            body = null;
        }
        else if (IsAuthorized(request))
        {
            body = await ExecuteAsync(request).ConfigureAwait(false);
            http.Response.StatusCode = body is null ? StatusCodes.Status404NotFound : StatusCodes.Status200OK;
        }
        else
        {
            http.Response.StatusCode = StatusCodes.Status401Unauthorized;
            http.Response.Headers.WWWAuthenticate = Challenge();
            body = null;
        }

        await http.Response.WriteAsync(body ?? "").ConfigureAwait(false);
    }

    private string? Challenge() => firmware switch
    {
        PlugFirmware.ShellyFirstGeneration => "Basic realm=\"Shelly\"",
        PlugFirmware.ShellyRpc => $"Digest qop=\"auth\", realm=\"{Realm}\", nonce=\"{Nonce}\", algorithm=SHA-256",
        _ => null,
    };

    private bool IsAuthorized(HttpRequest request) => firmware switch
    {
        PlugFirmware.ShellyFirstGeneration => request.Headers.Authorization
            == $"Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes($"{settings.User}:{settings.Password}"))}",
        PlugFirmware.ShellyRpc => HasDigest(request),
        _ => request.Query["user"] == settings.User && request.Query["password"] == settings.Password,
    };

    private bool HasDigest(HttpRequest request)
    {
        var fields = $"{request.Headers.Authorization}".Split(", ").Select(field => field.Split('=', 2))
            .ToLookup(field => field[0], field => field[^1].Trim('"'));
        string Field(string name) => fields[name].FirstOrDefault("");
        var (login, call) = (Hash($"admin:{Realm}:{settings.Password}"), Hash($"GET:{request.Path}{request.QueryString}"));
        return Field("response") == Hash($"{login}:{Nonce}:{Field("nc")}:{Field("cnonce")}:auth:{call}");
    }

    private async Task<string?> ExecuteAsync(HttpRequest request)
    {
        var (path, query) = (request.Path.Value ?? "", request.Query);
        switch (firmware, path)
        {
            case (PlugFirmware.ShellyFirstGeneration, "/relay/0"):
                await SwitchAsync(query["turn"], "on", "off").ConfigureAwait(false);
                return $$"""{"ison": {{Json(_isOn)}}, "has_timer": false}""";
            case (PlugFirmware.ShellyRpc, "/rpc/Switch.GetStatus") when query["id"] == "0":
                return $$"""{"id": 0, "source": "HTTP", "output": {{Json(_isOn)}}}""";
            case (PlugFirmware.ShellyRpc, "/rpc/Switch.Set") when query["id"] == "0":
                var wasOn = _isOn;
                await SwitchAsync(query["on"], "true", "false").ConfigureAwait(false);
                return $$"""{"was_on": {{Json(wasOn)}}}""";
            case (PlugFirmware.Tasmota, "/cm") when $"{query["cmnd"]}".Split(' ') is ["Power1", .. var value]:
                await SwitchAsync(value.FirstOrDefault(), "1", "0").ConfigureAwait(false);
                return $$"""{"POWER": "{{(_isOn ? "ON" : "OFF")}}"}""";
            case (PlugFirmware.Tasmota, "/cm"):
                return Settings.GetValueOrDefault($"{query["cmnd"]}", """{"Command": "Unknown"}""");
            default:
                return Settings.GetValueOrDefault(path);
        }
    }

    // The relay keeps its state when its machine dies by itself.
    private async Task SwitchAsync(string? value, string on, string off)
    {
        if ((value != on && value != off) || _isOn == (value == on))
            return;
        await tools.RunAsync(new ToolCommand(settings.PowerScript, [value == on ? "on" : "off"], ScriptTimeout))
            .ConfigureAwait(false);
        _isOn = value == on;
    }
}
