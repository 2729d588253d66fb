using System.Globalization;
using System.Net.Sockets;
using System.Text;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Fencing.Watchdog;

/// <summary>The status that the feeder reports.</summary>
/// <param name="IsFed">Whether the watchdog is being fed.</param>
/// <param name="Reason"><c>lease</c>, <c>held</c>, <c>no-guests</c>, <c>released</c> or <c>lease-ended</c>.</param>
/// <param name="DeadlineNanos">The last lease expiry that it received (CLOCK_BOOTTIME).</param>
/// <param name="Timeout">The watchdog's timeout, as read back from its driver.</param>
/// <param name="Identity">The name that the driver reports.</param>
internal sealed record FeederStatus(bool IsFed, string Reason, long DeadlineNanos, TimeSpan Timeout, string Identity);

/// <summary>The daemon's side of the feeder process.</summary>
/// <param name="settings">The feeder.</param>
/// <param name="command">Program and leading arguments that invoke <see cref="WatchdogFeeder.RunAsync"/>.</param>
/// <param name="time">The clock.</param>
internal sealed class FeederClient(
    FeederSettings settings, IReadOnlyList<string> command, TimeProvider time) : IDeadlineFeeder
{
    // A busy host can miss one answer.
    private const int Attempts = 3;

    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan StartPause = TimeSpan.FromMilliseconds(20);

    private bool _isReleased;

    /// <summary>
    /// The watchdog timeout that the running feeder reports. A watchdog armed by an earlier daemon of this boot keeps
    /// its timeout, whatever is configured now. Exiting over the difference would cost the node its guests.
    /// </summary>
    public TimeSpan ArmedTimeout { get; private set; } = settings.Timeout;

    /// <summary>The environment variables that the command needs.</summary>
    public IReadOnlyDictionary<string, string?> Variables { get; init; } = new Dictionary<string, string?>();

    /// <inheritdoc cref="FreezeKeeper.FeederWritesFirst" />
    public bool WritesFirst { get; private set; }

    /// <inheritdoc cref="FreezeKeeper.FeederSpares" />
    public bool Spares { get; private set; }

    /// <summary>
    /// Starts the feeder, which arms the watchdog, unless an earlier daemon of this boot has started one.
    /// </summary>
    /// <exception cref="InvalidOperationException">The feeder did not start.</exception>
    public async Task<FeederStatus> EnsureRunningAsync(CancellationToken cancellationToken = default)
    {
        if (await TryStatusAsync(cancellationToken).ConfigureAwait(false) is { } running)
            return await AttachAsync(running, cancellationToken).ConfigureAwait(false);
        Directory.CreateDirectory(settings.Folder);
        var logged = File.Exists(settings.Log) ? new FileInfo(settings.Log).Length : 0;
        using var child = ChildProcess.Start(new ChildOptions(command[0], [.. command.Skip(1), .. settings.ToArguments()])
        {
            Environment = Variables,
            Output = ChildStream.AppendTo(settings.Log),
            Error = ChildStream.AppendTo(settings.Log),
        });
        var started = time.GetTimestamp();
        // A running feeder whose socket was deleted with the run directory recreates it after its next feed.
        var socketReturnTimeout = settings.FeedInterval + settings.FeedInterval;
        while (time.GetElapsedTime(started) is var waited && (child.Process.HasExited ? waited < socketReturnTimeout : waited < StartTimeout))
        {
            if (await TryStatusAsync(cancellationToken).ConfigureAwait(false) is { } status)
                return await AttachAsync(status, cancellationToken).ConfigureAwait(false);
            await Task.Delay(StartPause, time, cancellationToken).ConfigureAwait(false);
        }
        throw new InvalidOperationException(child.Process.HasExited
            ? $"The watchdog feeder did not start: {LastLogLine(logged)}"
            : $"The watchdog feeder (process {child.Process.Id}) runs, but has not answered in time. "
                + "It may still arm the watchdog, so start the daemon again now: systemctl start akkaha");
    }

    /// <summary>
    /// Sends the lease of an earlier daemon that ran without a watchdog to a feeder that has no deadline yet. Otherwise
    /// the node would be reset before it rejoins the cluster. A released feeder then obeys deadlines again.
    /// </summary>
    /// <param name="until">The expiry of that lease (CLOCK_BOOTTIME).</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="InvalidOperationException">The feeder stays released.</exception>
    public async Task InheritAsync(TimeSpan until, CancellationToken cancellationToken = default)
    {
        for (var attempt = 0; _isReleased; attempt++)
        {
            if (attempt == Attempts)
                throw new InvalidOperationException("The watchdog feeder does not answer, and stays released.");
            _isReleased = !await PassOnAsync(until, cancellationToken).ConfigureAwait(false)
                || await AskAsync("resume", cancellationToken).ConfigureAwait(false) != "ok";
        }

        if (until > HostClock.BootTime()
            && await TryStatusAsync(cancellationToken).ConfigureAwait(false) is { DeadlineNanos: 0 })
            await PassOnAsync(until, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Disarms the watchdog under running guests, or has it fed until <see cref="InheritAsync"/> if its driver
    /// cannot be disarmed. No time proof may depend on it meanwhile.
    /// </summary>
    /// <param name="isRestart">Whether a restart lease keeps the watchdog fed anyway.</param>
    internal async Task ReleaseAsync(bool isRestart = false)
    {
        var answer = await InsistAsync("release", CancellationToken.None).ConfigureAwait(false);
        // A feeder of 0.5.0 has only the variant that lasts for the rest of the boot if the driver has nowayout.
        if (answer is not (null or "ok") && !isRestart)
            await UninstallAsync().ConfigureAwait(false);
    }

    /// <summary>Whether a feeder holds the watchdog, and feeds it unconditionally for the rest of the boot.</summary>
    internal async Task<bool> IsUninstalledAsync(CancellationToken cancellationToken) =>
        await AskAsync("status", cancellationToken).ConfigureAwait(false) == "refused";

    /// <inheritdoc />
    public async Task<bool> SendDeadlineAsync(long deadlineNanos, CancellationToken cancellationToken = default) =>
        await AskAsync(string.Create(CultureInfo.InvariantCulture, $"deadline {deadlineNanos}"), cancellationToken)
            .ConfigureAwait(false) == "ok";

    /// <inheritdoc />
    public async Task<bool> AllowAsync(TimeSpan ahead, CancellationToken cancellationToken = default) =>
        await AskAsync(string.Create(CultureInfo.InvariantCulture, $"limit {ahead.TotalSeconds}"), cancellationToken)
            .ConfigureAwait(false) == "ok";

    /// <summary>Sends the expiry of the lease itself. Unlike a deadline, it can release a hold.</summary>
    /// <returns>Whether the feeder knows holds; null if it does not answer.</returns>
    internal async Task<bool?> SendLeaseAsync(TimeSpan until)
    {
        var request = string.Create(CultureInfo.InvariantCulture, $"lease {until.Ticks * TimeSpan.NanosecondsPerTick}");
        return await AskAsync(request, CancellationToken.None).ConfigureAwait(false) is { } answer ? answer == "ok" : null;
    }

    /// <summary>Has the feeder withhold its keepalives and heartbeats for a drill; zero ends that.</summary>
    /// <returns>Null on success, or else the reason.</returns>
    internal Task<string?> WithholdAsync(TimeSpan lasts) =>
        OrderAsync(string.Create(CultureInfo.InvariantCulture, $"withhold {lasts.TotalSeconds}"));

    /// <summary>Why <see cref="UninstallAsync"/> would fail; null if it would not.</summary>
    internal Task<string?> UninstallProblemAsync() => OrderAsync("can uninstall");

    /// <summary>Why the feeder would hold no container; null if it would.</summary>
    internal Task<string?> ContainerProblemAsync() => OrderAsync("can hold-containers");

    /// <summary>Lets the watchdog go although guests run. No time proof may depend on it any more.</summary>
    /// <returns>Null on success, or else the reason.</returns>
    internal Task<string?> UninstallAsync() => OrderAsync("uninstall");

    /// <summary>The feeder's status; null if no feeder is running.</summary>
    public async Task<FeederStatus?> TryStatusAsync(CancellationToken cancellationToken = default) =>
        (await AskAsync("status", cancellationToken).ConfigureAwait(false))?.Split(' ', 5)
            is [var fed, var reason, var deadline, var timeout, var identity]
            ? new FeederStatus(fed == "fed", reason, long.Parse(deadline, CultureInfo.InvariantCulture),
                TimeSpan.FromSeconds(double.Parse(timeout, CultureInfo.InvariantCulture)), identity)
            : null;

    /// <inheritdoc />
    public async Task<string?> DisarmAsync(CancellationToken cancellationToken = default)
    {
        var answer = await AskAsync("disarm", cancellationToken).ConfigureAwait(false);
        return answer == "ok" ? null : answer ?? "the feeder does not answer";
    }

    private async Task<bool> PassOnAsync(TimeSpan until, CancellationToken cancellationToken)
    {
        var left = until - HostClock.BootTime();
        await AllowAsync((left > TimeSpan.Zero ? left : TimeSpan.Zero) + settings.LeaseLimit, cancellationToken)
            .ConfigureAwait(false);
        var isAccepted =
            await SendDeadlineAsync(until.Ticks * TimeSpan.NanosecondsPerTick, cancellationToken).ConfigureAwait(false);
        await AllowAsync(settings.LeaseLimit, cancellationToken).ConfigureAwait(false);
        return isAccepted;
    }

    private async Task<string?> OrderAsync(string request) =>
        await AskAsync(request, CancellationToken.None).ConfigureAwait(false) switch
        {
            "ok" => null,
            null => "its watchdog feeder does not answer",
            _ => "its watchdog feeder is of an earlier version; reboot the host, or restart its daemon in maintenance",
        };

    // A feeder started by an earlier daemon still has that daemon's limit, and would refuse longer leases.
    private async Task<FeederStatus> AttachAsync(FeederStatus status, CancellationToken cancellationToken)
    {
        await AllowAsync(settings.LeaseLimit, cancellationToken).ConfigureAwait(false);
        (ArmedTimeout, _isReleased) = (status.Timeout, status.Reason == FeedDecision.Released.Reason);
        WritesFirst = await InsistAsync("can write-first", cancellationToken).ConfigureAwait(false) == "ok";
        Spares = await InsistAsync("can spare", cancellationToken).ConfigureAwait(false) == "ok";
        return status;
    }

    private async Task<string?> InsistAsync(string request, CancellationToken cancellationToken)
    {
        string? answer = null;
        for (var attempt = 0; answer is null && attempt < Attempts; attempt++)
            answer = await AskAsync(request, cancellationToken).ConfigureAwait(false);
        return answer;
    }

    private async Task<string?> AskAsync(string request, CancellationToken cancellationToken)
    {
        using var cancellation = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        using var timer = time.CreateTimer(_ => cancellation.Cancel(), null, AnswerTimeout, Timeout.InfiniteTimeSpan);
        try
        {
            using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(settings.Socket), cancellation.Token).ConfigureAwait(false);
            await using var stream = new NetworkStream(socket);
            await stream.WriteAsync(Encoding.ASCII.GetBytes(request + "\n"), cancellation.Token).ConfigureAwait(false);
            using var reader = new StreamReader(stream, Encoding.ASCII);
            return await reader.ReadLineAsync(cancellation.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is SocketException or IOException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return null;
        }
    }

    private string LastLogLine(long from)
    {
        try
        {
            using var log = new FileStream(settings.Log, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
            log.Seek(from, SeekOrigin.Begin);
            using var reader = new StreamReader(log);
            return reader.ReadToEnd().Split('\n', StringSplitOptions.RemoveEmptyEntries).LastOrDefault()
                ?? "its process exited without output.";
        }
        catch (IOException e)
        {
            return e.Message;
        }
    }
}
