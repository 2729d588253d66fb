using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Hypervisors;

namespace AkkaHa.Devices.Drivers.Commands;

/// <summary>The settings of <c>exec</c> and <c>ocf</c>. <c>StartTimeout</c> is null for <c>auto</c>.</summary>
internal sealed record CommandOptions(
    ImmutableList<string> Command, ImmutableSortedDictionary<string, string> Parameters, TimeSpan? StartTimeout,
    TimeSpan MonitorInterval);

/// <summary>The administrator's own command, or an OCF resource agent. A node has at most one of them.</summary>
internal sealed class CommandDriverType : DriverType
{
    private CommandDriverType(string name)
        : base(name)
    {
        RunFilesOwner = typeof(CommandHypervisor);
        CleanupProgram = StartKeeper.Interpreter;
    }

    public static CommandDriverType Exec { get; } = new(DriverDefinition.Exec);

    public static CommandDriverType Ocf { get; } = new(DriverDefinition.Ocf) { Setup = new OcfAgentCheck() };

    public override object Read(ISettingsSection section, IEnumerable<string> types)
    {
        var (exec, ocf, hour) = (section.Child("exec"), section.Child("ocf"), TimeSpan.FromHours(1));
        ocf.Allow("agent");
        var start = section.DurationOrAuto("start-timeout", TimeSpan.FromSeconds(1), hour);
        var options = new CommandOptions(
            [], ocf.TextsByKey("parameters"), start,
            section.Duration("monitor-interval", TimeSpan.FromMilliseconds(100), hour));
        if (types.Contains(Ocf.Name))
            return options with { Command = [ocf.Text("agent")] };
        if (!types.Contains(Exec.Name))
            return options;
        return exec.Texts("command") is { IsEmpty: false } command
            ? options with { Command = command }
            : throw exec.Wrong("command", "is empty; expected a program and its arguments");
    }

    public override IHypervisor Create(DriverNode node, DriverTools host)
    {
        var options = node.Options<CommandOptions>();
        GuestCommands commands = this == Exec
            ? new ExecCommands(options.Command)
            : new OcfCommands(options.Command[0], options.Parameters) { MonitorInterval = options.MonitorInterval };
        var timing = new CommandSettings(node.RunDirectory)
        {
            SecondDirectory = host.BootDirectory(),
            StartTimeout = options.StartTimeout,
            MonitorInterval = options.MonitorInterval,
        };
        return new CommandHypervisor(commands, timing, host.Tools, host.Time);
    }

    public override string Program(DriverNode node) => node.Options<CommandOptions>().Command[0];
}
