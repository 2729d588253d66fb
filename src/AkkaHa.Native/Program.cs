using AkkaHa.Cli.Commands;
using AkkaHa.Devices.Storage;
using AkkaHa.Operator;

// It runs every few seconds, so it skips the command tree.
if (args is [PathProbe.CommandName, "--", .. var request])
    return await PathProbe.MainAsync(request).ConfigureAwait(false);
if (DotNetProgram.Has(args))
    return DotNetProgram.Become(args);
try
{
    return await CommandLine.Run(args, (_, _) => throw new DotNetNeededException()).ConfigureAwait(false);
}
catch (DotNetNeededException)
{
    // Nothing has been printed or changed yet, so the .NET program can start over.
    return DotNetProgram.Become(args);
}
