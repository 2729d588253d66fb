using System.Security.Cryptography;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Devices.Linux.Network;

namespace AkkaHa.Devices.Storage.Nfs;

/// <summary>
/// Tells an NFSv4.1 server that a client has restarted, as that client would after a reboot. The server then drops
/// the client's opens, locks and delegations (RFC 8881, section 18.35.4).
/// </summary>
internal static class NfsClientRestart
{
    private const int Program = 100003;
    private const int Version = 4;
    private const int Compound = 1;

    // SUPP_MOVED_REFER and BIND_PRINC_STATEID, as Linux sends. With a pNFS flag, Ganesha sees another client.
    private const int LinuxFlags = 0x101;
    private const int CallbackProgram = 0x4000_0000;
    private const int BufferBytes = 8192;
    private const int IdBytes = 8;
    private const int SessionIdBytes = 16;

    private enum Operation
    {
        ExchangeId = 42,
        CreateSession = 43,
        DestroySession = 44,
        DestroyClientId = 57,
    }

    public static async Task AnnounceAsync(RpcConnection connection, NfsClient client)
    {
        // A new verifier marks the restart. There is no state protection and no implementation id.
        var exchange = await CallAsync(
            Operation.ExchangeId,
            new XdrWriter().Bytes(RandomNumberGenerator.GetBytes(IdBytes)).Text(client.Owner).Ints(LinuxFlags, 0, 0))
            .ConfigureAwait(false);
        var (id, sequence) = (exchange.Bytes(IdBytes).ToArray(), exchange.Int());
        // No padding, the sizes of a request, a reply and a cached reply, 8 operations, 1 slot, no RDMA.
        int[] channel = [0, BufferBytes, BufferBytes, BufferBytes / 8, 8, 1, 0];
        // The first session confirms the restart. Its callbacks have one security flavor, AUTH_NONE.
        var session = await CallAsync(
            Operation.CreateSession,
            new XdrWriter().Bytes(id).Ints(sequence, 0).Ints(channel).Ints(channel).Ints(CallbackProgram, 1, 0))
            .ConfigureAwait(false);
        try
        {
            await CallAsync(Operation.DestroySession, new XdrWriter().Bytes(session.Bytes(SessionIdBytes)))
                .ConfigureAwait(false);
            await CallAsync(Operation.DestroyClientId, new XdrWriter().Bytes(id)).ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            // The locks are free. The empty client expires with its lease.
        }

        async Task<XdrReader> CallAsync(Operation operation, XdrWriter arguments)
        {
            var request = new XdrWriter().Text("").Ints(client.MinorVersion, 1, (int)operation)
                .Bytes(arguments.ToArray()).ToArray();
            var reply = await connection.CallAsync(Program, Version, Compound, request).ConfigureAwait(false);
            if (reply.Int() is not 0 and var status)
                throw new IOException($"the server refused {operation} with {NameOf(status)}");
            reply.Opaque();
            return (reply.Int(), reply.Int(), reply.Int()) == (1, (int)operation, 0)
                ? reply
                : throw new IOException($"the reply lacks the result of {operation}");
        }
    }

    private static string NameOf(int status) => status switch
    {
        1 => "NFS4ERR_PERM",
        13 => "NFS4ERR_ACCESS",
        10008 => "NFS4ERR_DELAY",
        10017 => "NFS4ERR_CLID_INUSE",
        10021 => "NFS4ERR_MINOR_VERS_MISMATCH",
        _ => FormattableString.Invariant($"NFS error {status}"),
    };
}
