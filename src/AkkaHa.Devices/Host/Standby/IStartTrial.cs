namespace AkkaHa.Devices.Host.Standby;

/// <summary>Proves that a driver can start any guest at all, with a tiny one that has no disk and never runs.</summary>
internal interface IStartTrial
{
    /// <summary>The directories in which each real start writes, though a trial may not.</summary>
    /// <exception cref="IOException">The platform is down.</exception>
    IEnumerable<string> Directories();

    /// <summary>The cheap checks: a value that changes whenever a trial may end differently. It may block.</summary>
    /// <exception cref="IOException">The platform is down.</exception>
    string Conditions();

    /// <returns>Why the guest did not start; null if it did.</returns>
    /// <exception cref="IOException">The platform is down, which is a problem of its own.</exception>
    Task<string?> RunAsync(CancellationToken cancellationToken);
}
