using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Storage.Iscsi;

/// <summary>Logs in to a target with the initiator that guests use, and queries LUN 0. It writes nothing.</summary>
internal sealed class IscsiProbe(StorageDefinition storage, IscsiAccess access, IToolRunner tools) : IStorageProbe
{
    public StorageDefinition Storage => storage;

    public async Task<ProbeResult> ProbeAsync(TimeSpan deadline, CancellationToken cancellationToken = default)
    {
        var options = "driver=iscsi,transport=tcp,lun=0" + IscsiAccess.Option("portal", access.Portal)
            + IscsiAccess.Option("target", access.Target) + access.LoginOptions("", "chap");
        var command = new ToolCommand("qemu-img", ["info", "--image-opts", options], deadline);
        if (access.PasswordFile is { } file)
        {
            // An unusable file throws: that is the node's problem, and running guests are logged in already.
            command = command with
            {
                Arguments = [.. command.Arguments, "--object", "secret,id=chap,file=/dev/stdin"],
                Input = SecretFile.Read(file),
            };
        }

        var result = await tools.RunAsync(command, cancellationToken).ConfigureAwait(false);
        // A target without a LUN 0 says so only after a successful login.
        if (result.Succeeded || result.Error.Contains("LOGICAL_UNIT_NOT_SUPPORTED", StringComparison.Ordinal))
            return new ProbeResult(true, result.Elapsed);
        var problem = result.TimedOut
            ? FormattableString.Invariant($"did not answer within {deadline.TotalSeconds:0.#} s.")
            : $"failed: {result.LastWords.Replace($"Could not open '{options}': ", "", StringComparison.Ordinal)}";
        // Guests have their own sessions, which outlive a password.
        var fault = result.TimedOut ? StorageFault.Hang : StorageFault.Refused;
        return ProbeResult.Failure(fault, $"{storage.Name} ({access.Url}) {problem}", result.Elapsed);
    }
}
