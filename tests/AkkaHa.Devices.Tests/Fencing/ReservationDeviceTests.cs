using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing;
using AkkaHa.Devices.Fencing.Agents;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Tests.Fencing;

/// <summary>The agent is imitated here. <c>tests/storage/san</c> runs the real one against a target.</summary>
[Trait("Tier", "Quick")]
public sealed class ReservationDeviceTests
{
    private static readonly NodeName Self = new("pve1");
    private static readonly NodeName Other = new("pve2");

    private readonly Agent _agent = new();

    [Theory]
    [InlineData("12", PowerState.On)]
    [InlineData("1", PowerState.Off)]
    [InlineData("", PowerState.Unknown)]
    public async Task A_missing_key_means_off_only_if_the_reader_has_one(string keys, PowerState state)
    {
        _agent.Keys = keys;

        Assert.Equal(state, (await Device("fence_mpath").StatusAsync(Other)).State);
    }

    [Fact]
    public async Task A_node_never_registers_the_key_of_another()
    {
        Assert.False((await Device("fence_mpath").OnAsync(Other)).IsVerified);
        Assert.Equal("", _agent.Keys);

        await Device("fence_mpath").OnAsync(Self);
        Assert.Equal("1", _agent.Keys);
    }

    [Fact]
    public async Task The_plug_is_the_key_of_fence_scsi()
    {
        await Device("fence_scsi").StatusAsync(Self);

        Assert.Contains("key=1", _agent.LastInput);
    }

    private IFenceDevice Device(string program)
    {
        IFenceSettings settings = new AgentSettings("san", program, new Dictionary<string, string>())
        {
            Plugs = new Dictionary<NodeName, string> { [Self] = "1", [Other] = "2" },
            ProvesOff = true,
        };
        return settings.Create(new FenceHost(_agent, Real.Time, "/run", null, true, null, Self));
    }

    private sealed class Agent : IToolRunner
    {
        public string Keys { get; set; } = "";

        public string[] LastInput { get; private set; } = [];

        public Task<ToolResult> RunAsync(ToolCommand command, CancellationToken cancellationToken = default)
        {
            LastInput = command.Input.Split('\n');
            var key = LastInput.FirstOrDefault(line => line.StartsWith("plug=", StringComparison.Ordinal))?[^1..] ?? "";
            Keys += LastInput[0] == "action=on" ? key : "";
            var code = Keys.Contains(key, StringComparison.Ordinal) ? 0 : 2;
            return Task.FromResult(new ToolResult(new ProcessExit(code, null), false, "", "", TimeSpan.Zero));
        }
    }
}
