namespace AkkaHa.Devices.Linux.Processes;

/// <summary>
/// Some tools tell their errors apart only by text, and systemd passes the host's language to every service. So child
/// processes get untranslated messages. The rest of the locale, such as the character set, stays.
/// </summary>
internal static class ToolLocale
{
    /// <summary>The variables that a child may get although this process lacks them.</summary>
    public static IEnumerable<string> Variables => ["LANG", "LC_MESSAGES"];

    public static void Apply(IDictionary<string, string> variables)
    {
        // LC_ALL would override LC_MESSAGES. Without other LC_ variables, LANG has the same effect on the rest.
        if (variables.Remove("LC_ALL", out var all) && all.Length > 0)
        {
            foreach (var name in variables.Keys.Where(name => name.StartsWith("LC_", StringComparison.Ordinal)).ToList())
                variables.Remove(name);
            variables["LANG"] = all;
        }

        variables.Remove("LANGUAGE");
        variables["LC_MESSAGES"] = "C";
    }
}
