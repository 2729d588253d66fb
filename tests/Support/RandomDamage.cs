namespace AkkaHa.TestSupport;

/// <summary>Damages a file in place, as a disk would.</summary>
internal static class RandomDamage
{
    private const int Sector = 512;

    /// <returns>What it has done.</returns>
    public static string Inflict(string file, Random chance)
    {
        var bytes = File.ReadAllBytes(file);
        // Most of a small database is empty.
        var used = Enumerable.Range(0, bytes.Length).Where(index => bytes[index] != 0).ToList();
        var at = used[chance.Next(used.Count)];
        var sector = bytes.AsSpan(at / Sector * Sector, Math.Min(Sector, bytes.Length - (at / Sector * Sector)));
        var kind = chance.Next(8);
        if (kind == 0)
            sector.Clear();
        else if (kind == 1)
            chance.NextBytes(sector);
        else if (kind == 2)
            bytes = bytes[..at];
        else
            bytes[at] ^= (byte)(1 << chance.Next(8));
        File.WriteAllBytes(file, bytes);
        var name = kind switch { 0 => "zeros", 1 => "noise", 2 => "cut", _ => "bit" };
        return $"{Path.GetFileName(file)}: {name} at {at}";
    }
}
