namespace AkkaHa.Protocol.Operator;

/// <summary>The access that a request needs. Each level includes those before it.</summary>
internal enum Access
{
    View,
    Operate,
    Administer,
}

/// <summary>A message to a node's gateway. The CLI, the HTTP API and embedders all take its rules from here.</summary>
internal interface IOperatorRequest
{
    // Longer than the gateway waits for a CRM, because its answer then explains more than a timeout.
    static TimeSpan DefaultTimeout => TimeSpan.FromSeconds(10);

    /// <summary>Null if no caller may send the request.</summary>
    Access? Needs => Access.Administer;

    TimeSpan Timeout => DefaultTimeout;
}

/// <summary>A request that is answered with <typeparamref name="TReply"/> or <see cref="CommandRefused"/>.</summary>
internal interface IOperatorRequest<TReply> : IOperatorRequest;

/// <summary>A request that changes nothing.</summary>
internal interface IOperatorQuery<TReply> : IOperatorRequest<TReply>
{
    Access? IOperatorRequest.Needs => Access.View;
}

/// <summary>A request whose author is recorded in the event log.</summary>
internal interface IAttributedRequest
{
    string By { get; }

    object AttributedTo(string author);
}
