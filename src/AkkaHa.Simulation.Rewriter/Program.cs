using AkkaHa.Simulation.Rewriter;

// AkkaHa.Simulation.Rewriter KNOWN-CALLS FOLDER ASSEMBLY...
// Writes rewritten copies of the assemblies to FOLDER, for the simulation only. Fails on a suspicious call that
// KNOWN-CALLS does not list.
if (args is not [var knownFile, var directory, .. { Length: > 0 } assemblies])
{
    Console.Error.WriteLine("usage: AkkaHa.Simulation.Rewriter KNOWN-CALLS FOLDER ASSEMBLY...");
    return 2;
}

var runtimeDirectory = Path.GetDirectoryName(typeof(object).Assembly.Location)!;
var rewriter = new AssemblyRewriter(assemblies.Select(a => Path.GetDirectoryName(a)!).Append(runtimeDirectory));
foreach (var assembly in assemblies)
    rewriter.Rewrite(assembly, Path.Combine(directory, Path.GetFileName(assembly)));
var known = File.ReadLines(knownFile).Where(line => line.Length > 0 && !line.StartsWith('#')).ToHashSet(StringComparer.Ordinal);
// MSBuild shows lines of this form as errors.
foreach (var call in rewriter.Remaining.Except(known))
    Console.Error.WriteLine(
        $"{knownFile}: error AKKAHA1: {call}. Where a simulation reaches it, a run does not follow from its seed: redirect it in MachineCalls, or list it if none does.");
foreach (var call in known.Except(rewriter.Remaining))
    Console.Error.WriteLine($"{knownFile}: error AKKAHA2: '{call}' is listed, and is not there any more: take it out.");
return known.SetEquals(rewriter.Remaining) ? 0 : 1;
