using System.Net.Security;

namespace AkkaHa.Devices.Linux.Security;

/// <summary>
/// Follows the files of a <see cref="PemCertificate"/>. They are polled instead of read for each connection, because
/// they may be on a cluster file system that blocks without quorum.
/// </summary>
internal sealed class SiteCertificate(PemCertificate files, Action<string> warn)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(2);

    private volatile SslStreamCertificateContext? _current;
    private (string, string) _loaded;
    private string? _warned;

    /// <summary>The last usable certificate; null if there has been none.</summary>
    public SslStreamCertificateContext? Current => _current;

    public async Task FollowAsync(TimeProvider time, CancellationToken stop)
    {
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        while (!stop.IsCancellationRequested)
        {
            Refresh();
            await Task.Delay(PollInterval, time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    public void Refresh()
    {
        try
        {
            var text = files.ReadText();
            if (text != _loaded)
                (_current, _loaded) = (files.Parse(text), text);
            _warned = null;
        }
        // The two files do not match for a moment while they are replaced.
        catch (InvalidOperationException e)
        {
            var instead = _current is null
                ? "The node's certificate is used instead."
                : "The previous one stays in use.";
            if (e.Message != _warned)
                warn($"akkaha.api.certificate: {_warned = e.Message} {instead}");
        }
    }
}
