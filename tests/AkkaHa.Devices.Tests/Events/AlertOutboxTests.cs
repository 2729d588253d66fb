using AkkaHa.Core.Model.Problems;
using AkkaHa.Devices.Events;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Tests.Events;

public sealed class AlertOutboxTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly CancellationTokenSource _stop = new();

    public void Dispose()
    {
        _stop.Cancel();
        _stop.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task A_rejected_alert_holds_up_no_other_and_is_retried_until_it_is_delivered_once()
    {
        var outbox = Outbox();
        _ = outbox.RunAsync(_stop.Token);
        _folder.Write("pve2", "");

        outbox.Add(Alert("pve2"));
        outbox.Add(Alert("pve3"));

        await Delivered("pve3 is lost\n");
        Assert.NotNull(outbox.Failure);
        File.Delete(_folder["pve2"]);
        await Delivered("pve3 is lost\npve2 is lost\n");
        await Saved(isEmpty: true);
        Assert.Null(outbox.Failure);
    }

    [Fact]
    public async Task The_next_daemon_delivers_what_is_waiting()
    {
        using var firstStop = new CancellationTokenSource();
        var first = Outbox();
        var running = first.RunAsync(firstStop.Token);
        _folder.Write("pve2", "");
        first.Add(Alert("pve2"));
        await Saved(isEmpty: false);
        await firstStop.CancelAsync();
        await running;
        File.Delete(_folder["pve2"]);

        _ = Outbox().RunAsync(_stop.Token);

        await Delivered("pve2 is lost\n");
        await Saved(isEmpty: true);
    }

    [Fact]
    public async Task An_end_does_not_overtake_its_beginning()
    {
        var outbox = Outbox();
        _folder.Write("pve2", "");
        outbox.Add(Alert("pve2"));
        outbox.Add(Alert("pve2") with { Subject = "back", Text = "pve2 is back" });
        outbox.Add(Alert("pve3"));
        _ = outbox.RunAsync(_stop.Token);
        await Delivered("pve3 is lost\n");

        File.Delete(_folder["pve2"]);
        outbox.Add(Alert("pve4"));

        await Delivered("pve3 is lost\npve2 is lost\npve2 is back\npve4 is lost\n");
    }

    [Fact]
    public async Task The_next_daemon_waits_for_word_that_another_node_has_taken_an_alert_over()
    {
        _folder.Write("outbox", """[["2026-01-31T08:00:00+00:00","node-lost","pve2","pve2 is lost"]]""");
        var outbox = Outbox(restoredDelay: TimeSpan.FromHours(1));
        _ = outbox.RunAsync(_stop.Token);
        outbox.Add(Alert("pve3"));
        await Delivered("pve3 is lost\n");

        outbox.Withdraw(Alert("pve2") with { At = new(2026, 1, 31, 8, 0, 0, TimeSpan.Zero) });

        await Saved(isEmpty: true);
        await Delivered("pve3 is lost\n");
    }

    private static OwedAlert Alert(string node) => new(
        Real.Pve1, "command", Real.Time.GetUtcNow(), "node-lost", node, $"{node} is lost", $"node-lost/{node}",
        Severity.Warning);

    // The command rejects an alert while a file is named after its subject.
    private AlertOutbox Outbox(TimeSpan restoredDelay = default)
    {
        string[] command = ["/bin/sh", "-c", """cd "$0" && ! [ -e "$2" ] && cat >> delivered""", _folder.Path];
        var channel = new AlertCommand(command, new HashSet<string>(), Real.Patience, Real.Tools);
        return new(Real.Pve1, "command", channel, _folder["outbox"], Real.Time, _ => { })
        {
            RestoredDelay = restoredDelay,
        };
    }

    private Task<string> Delivered(string expected) =>
        Real.EventuallyAsync(() => HintFile.Read(_folder["delivered"]), text => text == expected, expected);

    private Task<FileInfo> Saved(bool isEmpty) => Real.EventuallyAsync(
        () => new FileInfo(_folder["outbox"]), file => file.Exists && file.Length == 0 == isEmpty, "the saved outbox");
}
