namespace AkkaHa.Devices.Fencing.Redfish;

/// <summary>Finds out whether an account may switch power, without switching it.</summary>
internal sealed class RedfishAccount(RedfishClient client, string user)
{
    private volatile string? _path;

    /// <summary>The privilege that the account lacks; null if it has it, or if the BMC does not say.</summary>
    public async Task<string?> MissingPrivilegeAsync(CancellationToken stop)
    {
        const string Standard = "ConfigureComponents";
        const string OfIlo = "VirtualPowerAndResetPriv";
        var account = await FindAsync(stop).ConfigureAwait(false);
        // iLO grants privileges to each account, and its role only approximates them.
        if ((account["Oem"]["Hpe"]["Privileges"][OfIlo].Flag ?? account["Oem"]["Hp"]["Privileges"][OfIlo].Flag) is { } has)
            return has ? null : OfIlo;
        var role = await client.TryGetAsync(account["Links"]["Role"].Link, stop).ConfigureAwait(false);
        var maySwitch = role["AssignedPrivileges"].Texts is { Count: > 0 } assigned
            ? assigned.Contains(Standard) || role["OemPrivileges"].Texts.Exists(MayCoverPower)
            : account["RoleId"].Text != "ReadOnly";
        return maySwitch ? null : Standard;
    }

    private static bool MayCoverPower(string privilege) =>
        privilege == "Supervisor" || privilege.Contains("Power", StringComparison.OrdinalIgnoreCase);

    private async Task<RedfishValue> FindAsync(CancellationToken stop)
    {
        var known = await client.TryGetAsync(_path, stop).ConfigureAwait(false);
        if (known["UserName"].Text == user)
            return known;
        var root = await client.GetAsync(RedfishClient.Root, stop).ConfigureAwait(false);
        var service = await client.TryGetAsync(root["AccountService"].Link, stop).ConfigureAwait(false);
        foreach (var path in await client.MembersAsync(service["Accounts"].Link, stop).ConfigureAwait(false))
        {
            var account = await client.TryGetAsync(path, stop).ConfigureAwait(false);
            if (account["UserName"].Text != user)
                continue;
            _path = path;
            return account;
        }

        return RedfishValue.None;
    }
}
