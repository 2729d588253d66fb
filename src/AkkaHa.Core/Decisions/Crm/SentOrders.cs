using AkkaHa.Core.Model;

namespace AkkaHa.Core.Decisions.Crm;

/// <summary>
/// Tracks the orders in flight. A new order is sent at once, an unanswered one again after
/// <paramref name="retryAfter"/>.
/// </summary>
internal sealed class SentOrders(TimeSpan retryAfter)
{
    private readonly Dictionary<(ResourceId Id, NodeName Node), (Type Kind, Token Token, TimeSpan At)> _sent = [];

    /// <summary>The orders to send now. They are recorded as sent.</summary>
    public IEnumerable<Order> Due(IEnumerable<Order> outstanding, TimeSpan now)
    {
        foreach (var order in outstanding)
        {
            var to = (order.Id, order.Session.Node);
            if (_sent.TryGetValue(to, out var sent)
                && sent.Kind == order.GetType() && sent.Token == order.Token && now - sent.At < retryAfter)
                continue;
            _sent[to] = (order.GetType(), order.Token, now);
            yield return order;
        }
    }

    public void Clear() => _sent.Clear();
}
