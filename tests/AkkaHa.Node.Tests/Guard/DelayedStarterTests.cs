using AkkaHa.Core.Decisions.Guard;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Host.Guard;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Node.Guard;

namespace AkkaHa.Node.Tests.Guard;

public sealed class DelayedStarterTests : IDisposable
{
    private static readonly Guid _managed = new(1, 0, 0, new byte[8]);
    private static readonly Guid _ignored = new(2, 0, 0, new byte[8]);
    private static readonly Guid _unmanaged = new(3, 0, 0, new byte[8]);

    private readonly DirectoryInfo _run = Directory.CreateTempSubdirectory("akkaha-");

    public void Dispose() => _run.Delete(recursive: true);

    [Fact]
    public async Task Only_the_unmanaged_guest_is_started_and_only_once_its_platform_answers()
    {
        var (delayed, platform, events) = (new DelayedStarts(_run.FullName), new Platform(), new List<string>());
        var starter = new DelayedStarter("pve1", delayed, platform, happened => events.Add(happened.Text));
        var reply = new GuardReply([new(ResourceId.Vm(1), _managed, [])], IsSettled: false) { Unlisted = [_ignored] };
        foreach (var guest in new[] { _managed, _ignored, _unmanaged })
            delayed.Add(guest, "a name");

        foreach (var answers in new[] { false, true, true })
        {
            platform.Answers = answers;
            starter.Poll(reply, CancellationToken.None);
            await starter.Running;
        }

        Assert.Equal([_unmanaged], platform.Started);
        Assert.Equal(3, events.Count);
        Assert.Empty(delayed.List());
    }

    private sealed class Platform : IGuardHook
    {
        public bool Answers { get; set; }

        public List<Guid> Started { get; } = [];

        public bool IsInstalled => true;

        public Task<Finding> StatusAsync() => throw new NotSupportedException();

        public Task<HookAnswer> FireAsync(CancellationToken cancellationToken) => throw new NotSupportedException();

        public Task<string?> StartDelayedAsync(Guid guest, CancellationToken cancellationToken)
        {
            Started.Add(Answers ? guest : throw new IOException("it does not answer"));
            return Task.FromResult<string?>(null);
        }
    }
}
