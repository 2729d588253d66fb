namespace AkkaHa.Api;

/// <summary>What a caller may do through the API. Each role includes those before it.</summary>
internal enum Role
{
    /// <summary>Has read-only access.</summary>
    Viewer,

    /// <summary>Starts, stops and moves guests, and puts nodes into maintenance.</summary>
    Operator,

    /// <summary>
    /// Defines guests, their hardware, rules and votes, and confirms that nodes are off. Anyone who can define a guest
    /// has full control of its host.
    /// </summary>
    Admin,
}
