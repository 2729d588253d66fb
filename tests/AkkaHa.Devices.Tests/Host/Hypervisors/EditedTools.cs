using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Tests.Host.Hypervisors;

/// <summary>Runs the real tools, and lets a test act on each result before the driver sees it.</summary>
internal sealed class EditedTools(Func<ToolCommand, ToolResult, Task<ToolResult>> edit) : IToolRunner
{
    public const string AppArmorLabel = """
        <seclabel type='dynamic' model='apparmor' relabel='yes'>
        <label>libvirt-1</label><imagelabel>libvirt-1</imagelabel></seclabel>
        """;

    /// <summary>
    /// A host with AppArmor, which the tests' kernel may lack: its running domains have libvirt's label.
    /// </summary>
    public static EditedTools WithAppArmor { get; } = new((command, result) =>
    {
        var end = result.Output.LastIndexOf("</domain>", StringComparison.Ordinal);
        var isLive = end >= 0 && command.Arguments.Any(each => each.Contains("--migratable", StringComparison.Ordinal));
        return Task.FromResult(isLive ? result with { Output = result.Output.Insert(end, AppArmorLabel) } : result);
    });

    public async Task<ToolResult> RunAsync(ToolCommand command, CancellationToken cancellationToken = default) =>
        await edit(command, await Real.Tools.RunAsync(command, cancellationToken));
}
