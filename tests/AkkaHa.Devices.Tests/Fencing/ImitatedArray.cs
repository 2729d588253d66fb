using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing;
using AkkaHa.Devices.Fencing.Agents;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Tests.Fencing;

/// <summary>
/// The LUNs <c>a</c> and <c>b</c>, with the output of <c>mpathpersist</c> and <c>sg_persist</c>.
/// <c>tests/storage/san</c> runs the real tools against a target.
/// </summary>
internal sealed class ImitatedArray : IToolRunner
{
    public const string RegistrantsOnly = "Write Exclusive, registrants only";

    public static readonly NodeName Self = new("pve1");
    public static readonly NodeName Other = new("pve2");

    public Lun A { get; } = new();

    public Lun B { get; } = new();

    /// <summary>Called before each command. A result replaces the LUN's own.</summary>
    public Func<ToolCommand, ToolResult?> Intercept { get; set; } = _ => null;

    public Func<ToolCommand, Task> Delay { get; set; } = _ => Task.CompletedTask;

    public static ToolResult Result(int code, string output = "") =>
        new(new ProcessExit(code, null), false, output, "", TimeSpan.Zero);

    public static AgentSettings Settings(string agent = "fence_mpath", string luns = "a, b") =>
        new("san", agent, new Dictionary<string, string> { ["devices"] = luns })
        {
            Plugs = new Dictionary<NodeName, string> { [Self] = "1", [Other] = "0x02" },
            ProvesOff = true,
            Timing = new() { Retries = 0 },
        };

    public IFenceDevice Device(IFenceSettings settings, TimeProvider? time = null) =>
        settings.Create(new FenceHost(this, time ?? Real.Time, "/run", null, true, null, Self));

    public async Task<ToolResult> RunAsync(ToolCommand command, CancellationToken cancellationToken = default)
    {
        await Delay(command);
        return Intercept(command) ?? Run(command);
    }

    private ToolResult Run(ToolCommand command)
    {
        var (arguments, isSg) = (command.Arguments, command.Program == "sg_persist");
        if (arguments is not [.., "-d", "a" or "b"])
            return Result(15, "error opening file");
        var lun = arguments[^1] == "a" ? A : B;
        string Key(string name) =>
            arguments.Single(each => each.StartsWith(name, StringComparison.Ordinal))[name.Length..];
        if (arguments.Contains("-i"))
            return Result(0, "  PR generation=0x7, " + (arguments[^3] == "-k" ? lun.Listing(isSg) : lun.Status(isSg)));
        if (arguments.Contains("--register-ignore"))
            lun.Keys = lun.Keys.Add(Key("--param-sark="));
        else if (!lun.Keys.Contains(Key("--param-rk=")))
            return Result(24, "Reservation Conflict");
        else if (arguments.Contains("--reserve"))
            lun.Type ??= RegistrantsOnly;
        else
            lun.Keys = lun.Keys.Remove(Key("--param-sark="));
        return Result(0);
    }

    internal sealed class Lun
    {
        public ImmutableSortedSet<string> Keys { get; set; } = ["1", "2"];

        public string? Type { get; set; } = RegistrantsOnly;

        /// <summary>One digit for each key, after an R if it is reserved.</summary>
        public string State
        {
            get => (Type is null ? "" : "R") + string.Concat(Keys);
            set
            {
                Keys = [.. value.TrimStart('R').Select(digit => $"{digit}")];
                Type = value.StartsWith('R') ? RegistrantsOnly : null;
            }
        }

        // Each key is registered for two paths.
        public string Listing(bool isSg) => Keys.Count == 0
            ? isSg ? "there are NO registered reservation keys\n" : "\t0 registered reservation key.\n"
            : $"{(isSg ? "" : "\t")}{Keys.Count * 2} registered reservation keys follow:\n"
                + string.Concat(Keys.Select(key => $"    0x{key}\n    0x{key}\n"));

        public string Status(bool isSg) => Type is null ? "there is NO reservation held\n"
            : isSg ? $"Reservation follows:\n    Key=0x1\n    scope: LU_SCOPE,  type: {Type}\n"
            : $"Reservation follows:\n   Key = 0x1\n  scope = LU_SCOPE, type = {Type}\n";
    }
}
