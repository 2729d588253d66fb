using System.Net.Sockets;
using AkkaHa.Devices.Hypervisors;

namespace AkkaHa.Devices.Inventory.Qmp;

/// <summary>Reaches a guest on a QMP socket that no client keeps open, and on the socket of its agent.</summary>
internal sealed class QmpMonitor(string socket, string agent, TimeProvider time) : IGuestMonitor
{
    private static readonly TimeSpan Unlimited = Timeout.InfiniteTimeSpan;
    private static readonly TimeSpan AgentTimeout = TimeSpan.FromSeconds(5);

    public Task PauseAsync(Func<bool> begin) => CallAsync(async (qmp, status, isMigrating) =>
    {
        if (status == "running" && !isMigrating && begin())
            await qmp.ExecuteAsync("stop", null, Unlimited).ConfigureAwait(false);
        return true;
    });

    public Task<bool> ResumeAsync() => CallAsync(async (qmp, status, isMigrating) =>
    {
        if (status == "paused" && !isMigrating)
            await qmp.ExecuteAsync("cont", null, Unlimited).ConfigureAwait(false);
        return !isMigrating;
    });

    public async Task<bool> SetClockAsync() =>
        await GuestAgent.SetTimeAsync(agent, AgentTimeout, time).ConfigureAwait(false) != AgentAnswer.Silent;

    private async Task<bool> CallAsync(Func<QmpClient, string?, bool, Task<bool>> call)
    {
        try
        {
            using var qmp = await QmpClient.ConnectAsync(socket, Unlimited, time, _ => { }).ConfigureAwait(false);
            var migration = await StatusAsync(qmp, "query-migrate").ConfigureAwait(false);
            var status = await StatusAsync(qmp, "query-status").ConfigureAwait(false);
            return await call(qmp, status, migration is not (null or "none" or "completed" or "failed" or "cancelled"))
                .ConfigureAwait(false);
        }
        catch (Exception e) when (e is SocketException or QmpException)
        {
            return false;
        }
    }

    private static async Task<string?> StatusAsync(QmpClient qmp, string query) =>
        (string?)(await qmp.ExecuteAsync(query, null, Unlimited).ConfigureAwait(false))?["status"];
}
