namespace AkkaHa.Cluster.Downing.SharedLeases;

/// <summary>Runs blocking operations in order, on a dedicated thread that exists only while there is work.</summary>
internal sealed class BlockingQueue(LeaseRuntime runtime)
{
    private readonly Lock _lock = new();
    private readonly LinkedList<Action> _waiting = new();
    private bool _isRunning;

    /// <returns>A function that cancels the operation, and returns true if it had not started.</returns>
    public Func<bool> Add(Action operation)
    {
        LinkedListNode<Action> node;
        bool mustStart;
        lock (_lock)
        {
            node = _waiting.AddLast(operation);
            mustStart = !_isRunning;
            _isRunning = true;
        }

        if (mustStart)
            runtime.RunBlocking(RunAll);
        return () => Cancel(node);
    }

    private bool Cancel(LinkedListNode<Action> node)
    {
        lock (_lock)
        {
            if (node.List is null)
                return false;
            _waiting.Remove(node);
            return true;
        }
    }

    private void RunAll()
    {
        while (true)
        {
            Action next;
            lock (_lock)
            {
                if (_waiting.First is not { } first)
                {
                    _isRunning = false;
                    return;
                }

                next = first.Value;
                _waiting.RemoveFirst();
            }

            next();
        }
    }
}
