using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using AkkaHa.Devices.Fencing.Redfish;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Devices.Processes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Hosting;

namespace AkkaHa.Lab.Machines;

/// <summary>The Redfish service of a lab machine's BMC, over HTTPS with a self-signed certificate.</summary>
internal sealed class RedfishSimulator(BmcSettings settings, IToolRunner tools)
{
    public const string SystemPath = "/redfish/v1/Systems/1";
    public const string ResetPath = $"{SystemPath}/Actions/ComputerSystem.Reset";

    private static readonly TimeSpan ScriptTimeout = TimeSpan.FromSeconds(20);

    /// <summary>Writes the password and the certificate, unless they exist.</summary>
    public static void CreateFiles(string directory, string password, TimeProvider time)
    {
        if (File.Exists(CertificateFile(directory)))
            return;
        Directory.CreateDirectory(directory);
        SecretFile.Write(Path.Combine(directory, "password"), Encoding.UTF8.GetBytes(password));
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest("CN=bmc", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(time.GetUtcNow(), time.GetUtcNow().AddYears(1));
        var pem = $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n";
        SecretFile.Write(CertificateFile(directory), Encoding.ASCII.GetBytes(pem));
    }

    public static Fingerprint FingerprintOf(string directory)
    {
        using var certificate = X509Certificate2.CreateFromPemFile(CertificateFile(directory));
        return Fingerprint.Of(certificate);
    }

    /// <summary>Serves the BMCs of the lab in a directory until cancelled.</summary>
    public static async Task<int> RunAsync(string labDirectory, TimeProvider time, CancellationToken stop)
    {
        var plan = LabPlan.Load(labDirectory);
        var servers = plan.Nodes.Select(plan.Bmc)
            .Select(bmc => Server(bmc, new RedfishSimulator(bmc, new ToolRunner(time)).AnswerAsync));
        await Task.WhenAll(servers.Select(server => server.RunAsync(stop))).ConfigureAwait(false);
        return 0;
    }

    public static WebApplication Server(BmcSettings bmc, RequestDelegate answer)
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrel(kestrel => kestrel.Listen(
            IPAddress.Parse(bmc.Address),
            bmc.Port,
            listener => listener.UseHttps(X509Certificate2.CreateFromPemFile(CertificateFile(bmc.DirectoryPath)))));
        var server = builder.Build();
        server.Run(answer);
        return server;
    }

    public async Task AnswerAsync(HttpContext http)
    {
        var login = "Basic " + Convert.ToBase64String(Encoding.UTF8.GetBytes($"{settings.User}:{settings.Password}"));
        (http.Response.StatusCode, var body) = (http.Request.Method, http.Request.Path.Value) switch
        {
            ("GET", RedfishClient.Root) => (200, """{"Systems": {"@odata.id": "/redfish/v1/Systems"}}"""),
            _ when http.Request.Headers.Authorization != login => (401, "{}"),
            ("GET", "/redfish/v1/Systems") => (200, $$"""{"Members": [{"@odata.id": "{{SystemPath}}"}]}"""),
            ("GET", SystemPath) => (200, System(await RunScriptAsync("status").ConfigureAwait(false))),
            ("POST", ResetPath) => (await ResetAsync(http.Request).ConfigureAwait(false), "{}"),
            _ => (404, "{}"),
        };
        http.Response.ContentType = "application/json";
        await http.Response.WriteAsync(body).ConfigureAwait(false);
    }

    private static string CertificateFile(string directory) => Path.Combine(directory, "redfish.pem");

    private string System(int? status) => $$"""
        {
          "UUID": "{{Guid.Parse(settings.SystemUuid)}}",
          "PowerState": "{{status switch { 0 => "On", 2 => "Off", _ => "" }}}",
          "Actions": {
            "#ComputerSystem.Reset": {"target": "{{ResetPath}}", "ResetType@Redfish.AllowableValues": ["On", "ForceOff"]}
          }
        }
        """;

    private async Task<int> ResetAsync(HttpRequest request)
    {
        var type = (await JsonNode.ParseAsync(request.Body).ConfigureAwait(false))?["ResetType"]?.ToString();
        if (type is not ("On" or "ForceOff"))
            return StatusCodes.Status400BadRequest;
        var isOn = await RunScriptAsync("status").ConfigureAwait(false) == 0;
        if (isOn == (type == "On"))
            return StatusCodes.Status409Conflict;
        await RunScriptAsync(isOn ? "off" : "on").ConfigureAwait(false);
        return StatusCodes.Status200OK;
    }

    private async Task<int?> RunScriptAsync(string action) =>
        (await tools.RunAsync(new ToolCommand(settings.PowerScript, [action], ScriptTimeout)).ConfigureAwait(false))
        .Exit.Code;
}
