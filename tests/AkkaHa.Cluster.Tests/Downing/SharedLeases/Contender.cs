using Akka.Configuration;
using Akka.Coordination;
using AkkaHa.Cluster.Downing.SharedLeases;
using AkkaHa.Devices.Storage.SharedLeases;
using AkkaHa.TestSupport;

namespace AkkaHa.Cluster.Tests.Downing.SharedLeases;

/// <summary>
/// A lease that runs entirely on the test's thread. Blocking calls run at once, or when the test releases them.
/// </summary>
internal sealed class Contender : StoredLease
{
    private readonly Hanging _hanging;

    private Contender(string owner, ILeaseStore store, ManualTime time, Hanging hanging)
        : base(SettingsFor(owner), store, new LeaseRuntime(time, hanging.Run, work => work(), hanging.NextToken)) => _hanging = hanging;

    /// <summary>A lease of 10 s, renewed every 3 s, with an operation timeout of 2 s.</summary>
    public static TimeoutSettings Timeouts { get; } = new(TimeSpan.FromSeconds(3), TimeSpan.FromSeconds(10), TimeSpan.FromSeconds(2));

    public static Contender Of(string owner, ILeaseStore store, ManualTime time) => new(owner, store, time, new Hanging());

    public static LeaseSettings SettingsFor(string owner) => new("crm", owner, Timeouts, Config.Empty);

    public void HangStore() => _hanging.Begin();

    public void LetStoreGoOn() => _hanging.End();

    private sealed class Hanging
    {
        private static long _tokens;
        private readonly List<Action> _waiting = [];
        private bool _hangs;

        public long NextToken() => Interlocked.Increment(ref _tokens);

        public void Begin() => _hangs = true;

        public void End()
        {
            _hangs = false;
            foreach (var work in _waiting.ToList())
                work();
            _waiting.Clear();
        }

        public void Run(Action work)
        {
            if (_hangs)
                _waiting.Add(work);
            else
                work();
        }
    }
}
