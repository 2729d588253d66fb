using AkkaHa.Devices.Storage;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Setup;

/// <summary>Finds the disks that an earlier cluster still claims. A new one could start no guest with them.</summary>
internal static class ForeignClaims
{
    private const int MostNamed = 3;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);

    /// <summary>Whether no such claim is left. It offers to release them.</summary>
    public static async Task<bool> ClearAsync(IEnumerable<StorageDefinition> storages, Questions? questions)
    {
        var isClear = true;
        foreach (var storage in storages.Where(storage => storage.KeepsRecords))
        {
            try
            {
                isClear &= await ClearAsync(storage, questions).ConfigureAwait(false);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException or TimeoutException)
            {
                Console.WriteLine($"!!  The owner records on {storage.Name} were not checked: {e.Message}");
            }
        }

        return isClear;
    }

    private static async Task<bool> ClearAsync(StorageDefinition storage, Questions? questions)
    {
        var records = new OwnershipFile(storage, Timeout, SystemClock.Instance);
        var claims = await records.ClaimsAsync().ConfigureAwait(false);
        if (claims.Count == 0)
            return true;
        var disks = claims.Select(claim => $"{claim.Disk} ({claim.Guest} on {claim.Owner.Node})").Distinct().ToList();
        var more = disks.Count > MostNamed ? $" and {disks.Count - MostNamed} more" : "";
        Console.WriteLine($"!!  Another AkkaHa cluster has owner records on {storage.Name}, for "
            + $"{string.Join(", ", disks.Take(MostNamed))}{more}. This cluster could not start guests with them.");
        const string Question = "Is that cluster gone for good, so that its records can be released?";
        if (!await questions.ConfirmOrDefaultAsync(Question, byDefault: false).ConfigureAwait(false))
        {
            Console.WriteLine($"    If that cluster is gone, delete {Path.Combine(storage.Path, ".akkaha", "disk-*")}");
            return false;
        }

        await records.ReleaseAllAsync(claims.Select(claim => claim.Cluster).ToHashSet()).ConfigureAwait(false);
        return true;
    }
}
