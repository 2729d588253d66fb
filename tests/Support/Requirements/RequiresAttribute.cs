namespace AkkaHa.TestSupport.Requirements;

/// <summary>What a test or a test class needs from the host. Without it the test is reported as skipped.</summary>
/// <param name="needs">Programs on the PATH, absolute paths, or <c>root</c>.</param>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method, AllowMultiple = true)]
internal sealed class RequiresAttribute(params string[] needs) : Attribute
{
    public IEnumerable<string> Missing => needs.Where(need => !IsMet(need));

    private static string[] SearchPath => $"{Environment.GetEnvironmentVariable("PATH")}:/usr/sbin:/sbin".Split(':');

    private static bool IsMet(string need) => need switch
    {
        "root" => Environment.IsPrivilegedProcess,
        ['/', ..] => Path.Exists(need),
        _ => SearchPath.Any(directory => File.Exists(Path.Combine(directory, need))),
    };
}
