using AkkaHa.Devices.Linux.Security;

namespace AkkaHa.Api.SignIn;

/// <summary>A user who signs in with a password. The hash has the format of <see cref="PasswordHash"/>.</summary>
internal sealed record User(string Name, Role Role, string Hash);

/// <summary>The password file: one line <c>NAME ROLE HASH</c> per user. It is read at each sign-in.</summary>
internal static class UserFile
{
    /// <summary>Returns null if there is no such user.</summary>
    /// <exception cref="InvalidOperationException">The file is unusable; the message says why.</exception>
    public static User? Find(string path, string name)
    {
        if (SecretFile.Problem(path) is { } problem)
            throw new InvalidOperationException(problem);
        return File.ReadLines(path).Select(line => line.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries))
            .Select(fields => Parse(fields, name))
            .FirstOrDefault(user => user is not null);
    }

    public static Role? RoleOf(string name) => name switch
    {
        "viewer" => Role.Viewer,
        "operator" => Role.Operator,
        "admin" => Role.Admin,
        _ => null,
    };

    /// <summary>Returns null unless the line is a valid entry for that name.</summary>
    private static User? Parse(string[] fields, string name) =>
        fields is [var userName, var role, var hash] && userName == name && !userName.StartsWith('#')
        && RoleOf(role) is { } known && PasswordHash.IsValid(hash)
            ? new User(userName, known, hash)
            : null;
}
