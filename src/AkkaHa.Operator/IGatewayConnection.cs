namespace AkkaHa.Operator;

/// <summary>A connection to a node's gateway.</summary>
internal interface IGatewayConnection : IAsyncDisposable
{
    /// <summary>Sends a message, and waits for the reply.</summary>
    /// <exception cref="OperatorException">No reply arrived.</exception>
    Task<object> Ask(NodeEndpoint node, object message, TimeSpan timeout);
}
