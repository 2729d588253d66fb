using AkkaHa.Devices.Linux.Host;

namespace AkkaHa.Lab.Machines;

/// <summary>
/// The scripts of a lab machine. They are shell scripts because the BMC simulator runs one for every power status
/// request, and because a machine's init must outlive the daemon.
/// </summary>
internal static class MachineScripts
{
    /// <summary>
    /// The machine's init. It starts the daemon, restarts it on SIGUSR1, outlives it, and reaps orphans. It records its
    /// host PID before it mounts the namespace's own /proc.
    /// </summary>
    public static string Init(LabMachineSettings settings) => $$"""
        #!/bin/sh
        cd {{Quote(settings.DirectoryPath)}} || exit 1
        read -r stat < /proc/self/stat
        pid=${stat%% *}
        set -- ${stat##*) }
        echo "$pid ${20}" > machine.pid.new
        {{(settings.Isolation == MachineIsolation.Mark ? ":" : "mount -t proc proc /proc")}}
        daemon() {
            {{string.Join(' ', settings.Command.Select(Quote))}} < /dev/null >> daemon.log 2>&1 &
            echo $! > daemon.pid.new
            mv daemon.pid.new daemon.pid
        }
        trap daemon USR1
        trap '' TERM INT HUP
        daemon
        mv machine.pid.new machine.pid
        # A job that never ends, so that the wait below never does: waiting is what reaps.
        sleep 2147483647 &
        while :; do wait; done

        """;

    /// <summary>
    /// The power script: <c>on</c>, <c>off</c>, <c>cycle</c>, <c>status</c> (exit code 0 for on, 2 for off). In a PID
    /// namespace init exits last, so its exit shows that all processes are gone.
    /// </summary>
    public static string Power(LabMachineSettings settings) => $$"""
        #!/bin/sh
        cd {{Quote(settings.DirectoryPath)}} || exit 1
        marked() { grep -lsxz {{Quote($"{MachineMark.Variable}={settings.DirectoryPath}")}} /proc/[0-9]*/environ | cut -d/ -f3; }
        alive() {
            {{(settings.Isolation == MachineIsolation.Mark ? """[ -n "$(marked)" ]; return""" : ":")}}
            [ -s machine.pid ] || return 1
            read -r pid start < machine.pid
            { read -r stat < /proc/"$pid"/stat; } 2> /dev/null || return 1
            set -- ${stat##*) }
            [ "$1" != Z ] && [ "$1" != X ] && [ "${20}" = "$start" ]
        }
        plug() {
            :
        {{settings.Plug?.PlugScript}}
        }
        unplug() {
            :
        {{settings.Plug?.UnplugScript}}
        }
        on() {
            alive && return
            rm -f machine.pid daemon.pid
            : > {{EmulatedWatchdogServer.SysRqFileName}}
            plug >> console.log 2>&1
            cat /proc/sys/kernel/random/uuid > boot-id.new && mv boot-id.new boot-id
            {{MachineMark.Variable}}={{Quote(settings.DirectoryPath)}} setsid {{string.Join(' ', Starter(settings).Select(Quote))}} < /dev/null >> console.log 2>&1 9>&- &
            n=0
            while [ ! -s machine.pid ] && [ $n -lt 500 ]; do sleep 0.01; n=$((n+1)); done
            [ -s machine.pid ]
        }
        off() {
            {{(settings.Isolation == MachineIsolation.Mark
                ? """n=0; while list=$(marked); [ -n "$list" ] && [ $n -lt 200 ]; do kill -9 $list 2> /dev/null; n=$((n+1)); done"""
                : """alive && kill -9 "$pid" """)}}
            unplug
            # Who switches it on again at once must not find the old one dying.
            n=0
            while alive && [ $n -lt 500 ]; do sleep 0.01; n=$((n+1)); done
        }
        # One order after the other: a second 'on' would take the network of the first away.
        [ "$1" = status ] || { exec 9> power.lock; flock 9; }
        case $1 in
        on) on ;;
        off) off; exit 0 ;;
        cycle) off; on ;;
        status) alive && echo on || { echo off; exit 2; } ;;
        *) echo "usage: $0 on|off|cycle|status" >&2; exit 1 ;;
        esac

        """;

    public static string Quote(string text) => "'" + text.Replace("'", "'\\''", StringComparison.Ordinal) + "'";

    private static IEnumerable<string> Starter(LabMachineSettings settings) =>
        settings.Isolation == MachineIsolation.Mark
            ? [.. CommandPrefix(settings), "./init.sh"]
            : [.. CommandPrefix(settings), "unshare", .. MachineIsolations.Arguments(settings.Isolation), "./init.sh"];

    private static IReadOnlyList<string> CommandPrefix(LabMachineSettings settings) => settings.Plug?.CommandPrefix ?? [];
}
