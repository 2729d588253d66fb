using System.CommandLine;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Commands;

/// <summary><c>--config</c> for commands that work on this host. It defaults to the local node's file.</summary>
internal static class ConfigOption
{
    public static Option<FileInfo> Create() => new("--config")
    {
        Description = "The node's configuration file.",
        DefaultValueFactory = _ => new FileInfo(NodeOption.DefaultFile),
    };
}
