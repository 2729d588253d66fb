#!/usr/bin/python3
"""A stand-in for two Proxmox nodes, a and b. 'proxmox.py DIRECTORY' plays pmxcfs; its copies play the tools.

Exit codes, files, locks and the order of steps are those observed with Proxmox 8 and 9.
VM backups follow its sources. hangfs.c adds the blocked writes of an isolated node.
The files NODE/offline and NODE/no-corosync take a node out of corosync; the second since the start of its pmxcfs.
NODE/stopping says that it is shutting down. The file 'calls' lists the runs of jobs and the rollbacks.
"""
import contextlib, fcntl, json, os, re, socket, subprocess, sys, time, zlib
from pathlib import Path

STARTUP_SECONDS = 1.5
STOP_POLL_SECONDS = 1
LOCK_SECONDS = 1  # 10 in Proxmox
BACKUP_CLEANUP_SECONDS = 3
NOT_REDIRECTED = 3  # see proxmox_ha.py
program = Path(sys.argv[0])


def write(path, text, mode=0o644):
    path.parent.mkdir(parents=True, exist_ok=True)
    new = path.with_name(f'{path.name}.{os.getpid()}')
    new.write_text(text)
    new.chmod(mode)
    new.rename(path)


def list_guests():
    return {file.stem: dict(node=file.parts[-3], type=file.parts[-2].split('-')[0], version=zlib.crc32(file.read_bytes()))
            for file in cluster.glob('nodes/*/*/*.conf')}


def publish():
    ids = list_guests()
    if ids != list_guests():  # A listing can miss a file that moves meanwhile.
        return
    online = {name: not any((cluster / name / flag).exists() for flag in ('offline', 'no-corosync')) for name in 'ab'}
    for name in 'ab':
        members = dict(cluster=dict(quorate=int(online[name] and not (cluster / 'no-quorum').exists())),
                       nodelist={each: dict(online=int(online[each]), ip=each) for each in 'ab'})
        if (cluster / name / 'no-corosync').exists():
            members = {}
        write(cluster / name / 'etc/pve/.members', json.dumps(dict(nodename=name, **members)))
        write(cluster / name / 'etc/pve/.vmlist', json.dumps(dict(ids=ids)))


def pmxcfs():
    write(cluster / 'perl/StandIn.pm', program.with_suffix('.pm').read_text())
    for module in 'INotify', 'RPCEnvironment', 'Tools', 'API2/Qemu', 'API2/LXC', 'API2/LXC/Status':
        write(cluster / f'perl/PVE/{module}.pm', 'require StandIn;')
    for name in 'ab':
        host = cluster / name
        for tool in ('usr/sbin/qm', 'usr/sbin/pct', 'usr/bin/ssh', 'usr/bin/systemctl', 'usr/bin/pvesr', 'usr/bin/perl',
                     'usr/bin/lxc-start', 'usr/bin/systemd-run', 'sbin/zfs'):
            write(host / tool, program.read_text(), 0o755)
        for tool in 'usr/sbin/ha-manager', 'usr/bin/pvesh':
            write(host / tool, program.with_name('proxmox_ha.py').read_text(), 0o755)
        for directory in f'nodes/{name}/qemu-server', f'nodes/{name}/lxc', f'{name}/run/qemu-server', 'ha', 'priv/lock':
            (cluster / directory).mkdir(parents=True, exist_ok=True)
        write(host / 'etc/pve/storage.cfg', 'nfs: nfs\n\nzfspool: zfs\n\tpool tank\n')
        write(host / 'etc/pve/corosync.conf', '')
        (host / 'etc/pve/replication.cfg').symlink_to(cluster / 'jobs')
        (host / 'var/lock/pve-manager').mkdir(parents=True)
        write(host / 'var/lib/vz/snippets/own', f'#!/bin/sh\necho "$@" >>{cluster}/own.log\n', 0o755)
        write(host / 'var/log/pve/tasks/active', '')
        for shared in 'nodes', 'ha', 'priv':
            (host / 'etc/pve' / shared).symlink_to(cluster / shared)
    write(cluster / 'nodes/a/qemu-server/100.conf', 'ide0: nfs:100/vm-100-disk-0.raw\n')
    write(cluster / 'nodes/a/lxc/200.conf', 'rootfs: zfs:subvol-200-disk-0\n')
    write(cluster / 'jobs', 'local: 200-0\n\ttarget b\n\tsource a\n')
    parent = os.getppid()
    while os.getppid() == parent:
        with contextlib.suppress(FileNotFoundError):
            publish()
        time.sleep(0.05)


def die(text, code=255):
    print(text, file=sys.stderr)
    sys.exit(code)


def stat(pid):
    return Path(f'/proc/{pid}/stat').read_text().rsplit(')')[-1].split()


def run_file(extension, host=None):
    return (host or root) / f'run/qemu-server/{vmid}.{extension}'


def is_running():
    with contextlib.suppress(OSError):
        return stat(int(run_file('pid').read_text()))[0] != 'Z'


def settle():
    """Unlike pmxcfs, the stand-in updates its list of guests with a delay."""
    entry = dict(node=file.parts[-3], version=zlib.crc32(file.read_bytes()))
    while not entry.items() <= json.loads((cluster / 'b/etc/pve/.vmlist').read_text())['ids'].get(vmid, {}).items():
        time.sleep(0.02)


def save(**changes):
    config.update(changes)
    write(file, ''.join(f'{key}: {value}\n' for key, value in config.items() if value))
    settle()


def create_log(kind):
    began = f'{int(time.time()):08X}'
    upid = f'UPID:{root.name}:{os.getpid():08X}:{int(stat("self")[19]):08X}:{began}:{kind}:{vmid}:root@pam:'
    log = root / 'var/log/pve/tasks' / began[-1] / upid
    write(log, '')
    return upid, log


@contextlib.contextmanager
def task(kind, is_bulk=False):
    """A task of a bulk action stays in the list as if it were running."""
    active = root / 'var/log/pve/tasks/active'
    upid, log = create_log(kind)
    write(active, f'{upid} 0\n' + active.read_text())
    status = 'failed'
    try:
        yield
        status = 'OK'
    finally:
        write(log, 'TASK OK\n' if status == 'OK' else 'TASK ERROR: failed\n')
        if not is_bulk:
            write(active, active.read_text().replace(f'{upid} 0', f'{upid} 1 {int(time.time()):08X} {status}'))


@contextlib.contextmanager
def file_lock(name=None):
    own = f'var/lock/qemu-server/lock-{vmid}.conf' if is_vm else f'run/lock/lxc/pve-config-{vmid}.lock'
    path = root / (name or own)
    path.parent.mkdir(parents=True, exist_ok=True)
    end = time.monotonic() + LOCK_SECONDS
    with path.open('a') as handle:
        while True:
            with contextlib.suppress(BlockingIOError):
                fcntl.flock(handle, fcntl.LOCK_EX | fcntl.LOCK_NB)
                break
            if time.monotonic() > end:
                die(f"can't lock file '{path}' - got timeout")
            time.sleep(0.05)
        yield


def await_file(name):
    while cluster.exists() and not (cluster / name).exists():
        time.sleep(0.05)


def qmp(command, host=None, **arguments):
    with socket.socket(socket.AF_UNIX) as connection:
        connection.connect(str(run_file('qmp', host)))
        lines = connection.makefile()
        for request in dict(execute='qmp_capabilities'), dict(execute=command, arguments=arguments):
            connection.sendall(json.dumps(request).encode())
            answer = next((each for each in map(json.loads, lines) if 'return' in each or 'error' in each), {})
        return answer.get('return')


def hook(phase, host):
    if 'hookscript' in config and subprocess.call([host / 'var/lib/vz' / config['hookscript'].split(':')[1], vmid, phase]):
        die(f'hookscript error for {vmid} on {phase}')


def unit_call(command, **environment):
    """Whether a command succeeds. It has neither the environment nor the output of the user's task."""
    quiet = dict(stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    return subprocess.call(['/bin/sh', '-c', f'exec {command}'], env=dict(PATH='/usr/bin', **environment), **quiet) == 0


def lxc_hooks(phase, host, name, *defined):
    files = sorted(host.glob('usr/share/lxc/config/common.conf.d/*.conf'))
    for line in [line for each in files for line in each.read_text().splitlines()] + list(defined):
        key, _, command = map(str.strip, line.partition('='))
        if key == f'lxc.hook.{phase}' and not unit_call(f'{command} {name} lxc {phase}', LXC_NAME=name):
            die(f"startup for container '{name}' failed")


def enter_scope(host, name):
    """systemd knows only the drop-ins that existed at its last reload."""
    units, loaded = host / 'etc/systemd/system', host / 'loaded-units'
    drop_ins = units.glob(f'{name}.scope.d/*.conf') if loaded.exists() and f'{name}.scope.d' in loaded.read_text().split() else []
    for template in re.findall(r'^Requires=(.*)@%N.service', ''.join(each.read_text() for each in drop_ins), re.M):
        command = re.search(r'^ExecStart=(.*)', (units / f'{template}@.service').read_text(), re.M)[1]
        if not unit_call(command.replace('%i', name)):
            die('start failed: systemd job failed')


def start(host, *extra):
    hook('pre-start', host)
    if is_vm:
        enter_scope(host, vmid)
        subprocess.check_call([
            'qemu-system-x86_64', '-accel', 'tcg', '-m', '16', '-nodefaults', '-display', 'none', '-daemonize',
            '-pidfile', run_file('pid', host), '-qmp', f'unix:{run_file("qmp", host)},server=on,wait=off',
            '-fw_cfg', f'name=opt/i,string={host.name}', '-drive', f'file={cluster}/disk,format=raw,file.locking=off', *extra])
    else:
        lxc_hooks('pre-start', host, vmid)
        lxc_hooks('start-host', host, vmid)
        init = subprocess.Popen(['sleep', '120'], start_new_session=True, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        write(host / f'sys/fs/cgroup/lxc/{vmid}/ns/cgroup.procs', f'{init.pid}\n')
    hook('post-start', host)


def stop(command='system_powerdown'):
    with contextlib.suppress(ConnectionError):
        qmp(command)
    while is_running():
        time.sleep(STOP_POLL_SECONDS)


def note_call():
    with (cluster / 'calls').open('a') as calls:
        print(program.name, *sys.argv[1:], file=calls)


def is_job_unreversed():
    return f'target {root.name}' in (cluster / 'jobs').read_text()


def migrate(target):
    global file
    write(cluster / 'migrate-options', ' '.join(options))
    if '--with-conntrack-state' in options and (root / 'stopping').exists():
        die('failed to start DBus VMState service')
    if f' {vmid}-' in (cluster / 'jobs').read_text() and is_job_unreversed():
        die('volume already exists')
    with file_lock():
        save(lock='migrate')
    if is_live := is_running():
        uri = f'unix:{run_file("migrate", target)}'
        start(target, '-incoming', uri, '-S')
        qmp('migrate', uri=uri)
        while qmp('query-status', target)['status'] == 'inmigrate':
            time.sleep(0.1)
    file = file.rename(cluster / 'nodes' / target.name / file.parent.name / file.name)
    settle()
    if is_live:
        qmp('cont', target)
        stop('quit')
    time.sleep(STARTUP_SECONDS)
    save(lock=None)


if program.suffix == '.py':
    cluster = Path(sys.argv[1])
    sys.exit(pmxcfs())
root = program.parents[1 if program.name == 'zfs' else 2]
cluster = root.parent
if program.name == 'zfs' and sys.argv[1] in ('rollback', 'unmount'):
    sys.exit(note_call())
if program.name == 'zfs':
    datasets = sys.argv[sys.argv.index('-d') + 2:]
    listed = [name for name in (cluster / 'snapshots').read_text().split() if name.split('@')[0] in datasets]
    print(*listed, sep='\n')
    missing = set(datasets) - {name.split('@')[0] for name in listed}
    sys.exit(missing and f"cannot open '{missing.pop()}': dataset does not exist" or 0)
if program.name == 'ssh':
    peer = cluster / sys.argv[-2].split('@')[1]
    script = sys.argv[-1].replace(f'{root}/var/', f'{peer}/var/')
    os.execve('/bin/sh', ['sh', '-c', script], dict(PATH=f'{peer}/usr/sbin:{peer}/usr/bin:/usr/bin'))
if program.name == 'perl' and 'akkaha-proxmox-helper' in sys.argv[2]:  # the real Perl, over proxmox.pm
    os.execve('/usr/bin/perl', ['perl', f'-I{cluster}/perl', *sys.argv[1:]], dict(os.environ, STAND_IN_ROOT=root))
if program.name == 'perl':
    sys.exit(write(cluster / 'written-tasks', '\n'.join(sys.argv[4:])))
if program.name == 'pvesr':
    if sys.argv[1] == 'run':
        die('unable to sync to local node') if is_job_unreversed() else note_call()
    elif is_job_unreversed():
        job, peer_name = (cluster / 'jobs').read_text().split()[1::4]
        write(cluster / 'jobs', f'local: {job}\n\ttarget {peer_name}\n\tsource {root.name}\n')
    sys.exit()
if program.name == 'lxc-start':
    sys.exit(lxc_hooks('pre-start', root, sys.argv[sys.argv.index('--name') + 1], sys.argv[sys.argv.index('--define') + 1]))
if program.name == 'systemd-run':
    sys.exit(enter_scope(root, sys.argv[sys.argv.index('--unit') + 1]))
restart_job = root / 'restart-job'
if program.name == 'systemctl':
    if sys.argv[1] == 'daemon-reload':
        if (root / 'reload-fails').exists():
            die('Failed to reload daemon: Connection timed out', 1)
        write(root / 'loaded-units', ' '.join(each.name for each in root.glob('etc/systemd/system/*')))
    if sys.argv[1] == 'list-jobs' and (root / 'stopping').exists():
        print('1 reboot.target start waiting')
    if sys.argv[1] == 'stop':
        restart_job.unlink(missing_ok=True)
    print(f'Job={7 if restart_job.exists() else ""}\nActiveState=inactive')
    sys.exit()

is_ha = os.environ.pop('RPC_ENVIRONMENT', None) == 'ha'
time.sleep(0 if is_ha else STARTUP_SECONDS)
verb, vmid, *options = sys.argv[1:]
is_vm = program.name == 'qm'
file = cluster / 'nodes' / root.name / ('qemu-server' if is_vm else 'lxc') / f'{vmid}.conf'
if verb == 'start' and (cluster / 'no-quorum').exists():
    die('no quorum', 2)
if '--migratedfrom' in options:  # the target's half of a migration, in a worker that qm forks
    file = cluster / 'nodes' / options[1] / 'qemu-server' / file.name
    if os.fork():
        sys.exit(os.waitstatus_to_exitcode(os.wait()[1]))
if '--at-boot' in options:  # as pve-guests does
    write(root / 'sys/fs/cgroup/system.slice/pve-guests.service/cgroup.procs', f'{os.getpid()}\n')
if not file.exists():
    die(f'{file} does not exist')
if verb in ('start', 'stop', 'shutdown', 'migrate') and not is_ha and (cluster / 'ha/resources.cfg').exists() \
        and '--migratedfrom' not in options:
    redirected = subprocess.call([root / 'usr/sbin/ha-manager', '--redirect', f'{"vm" if is_vm else "ct"}:{vmid}', verb, *options])
    if redirected != NOT_REDIRECTED:
        sys.exit(redirected)
config = dict(line.split(': ', 1) for line in file.read_text().splitlines())
if verb == 'unlock':
    save(lock=None)
elif verb == 'unmount':
    save(lock=None)
elif 'lock' in config:
    die(f'VM is locked ({config["lock"]})')
elif verb == 'mount':  # without a task
    save(lock='mounted')
elif verb == 'clone':  # without a lock in the configuration, until the file 'clone-done' exists
    with task('qmclone'), file_lock():
        write(cluster / 'cloning', '')
        await_file('clone-done')
        vmid, file = options[0], file.with_name(f'{options[0]}.conf')
        save()
        vmid = sys.argv[2]
elif verb == 'showcmd':
    drive = dict(driver='raw', file=dict(driver='file', filename=f'{cluster}/disk'), **{'node-name': 'drive-ide0'})
    print(f"qemu-system-x86_64 -id {vmid} -name 'web,debug-threads=on' -pidfile {run_file('pid')} -daemonize -nodefaults "
          f"-m 16 -blockdev '{json.dumps(drive)}' -device ide-hd,drive=drive-ide0 -netdev type=tap,id=net0,ifname=tap100i0 "
          f"-device virtio-net-pci,netdev=net0 -machine accel=tcg,type={config.get('machine', 'pc')}")
elif verb == 'reboot-inside':  # without a task or a hookscript, until the file 'unit-restarted' exists
    restart_job.touch()
    os.kill(int((root / f'sys/fs/cgroup/lxc/{vmid}/ns/cgroup.procs').read_text()), 9)
    await_file('unit-restarted')
    if restart_job.exists():
        config.pop('hookscript', None)
        start(root)
        restart_job.unlink()
elif verb == 'template':
    save(template=1)
elif verb == 'set':
    save(**({options[1]: None} if options[0] == '--delete' else {options[0][2:]: options[1]}))
elif verb == 'start':
    with task('qmstart' if is_vm else 'vzstart'), file_lock():
        die('already running') if is_running() else start(root)
elif verb == 'shutdown':
    with task('qmshutdown'), file_lock():
        die('VM quit/powerdown failed - got timeout') if options == ['--timeout', '0'] else stop()
elif verb == 'stop' and is_vm:
    with task('qmstop'), file_lock():
        stop('quit')
elif verb in ('migrate', 'migrateall'):
    with task('qmigrate' if is_vm else 'vzmigrate', is_bulk=verb == 'migrateall'):
        with file_lock(f'var/lock/pve-manager/pve-migrate-{vmid}'):
            migrate(cluster / options[0])
elif verb == 'unlisted-stop':  # qm stop, while another process has locked the list of tasks
    create_log('qmstop')
    with file_lock():
        stop('quit')
elif verb == 'replicate':  # a run of its job that outlasts a migration's wait for the lock
    with file_lock(f'var/lock/pve-manager/pve-migrate-{vmid}'):
        write(cluster / 'replicating', '')
        time.sleep(STARTUP_SECONDS + 2 * LOCK_SECONDS)
elif verb == 'reboot':
    with task('qmreboot'):
        run_file('reboot').touch()
        stop()
    time.sleep(STARTUP_SECONDS)
    run_file('reboot').unlink()
    is_listed = f'vm: {vmid}' in ''.join(each.read_text() for each in root.glob('etc/pve/ha/resources.cfg'))
    with task('hastart' if is_listed else 'qmstart'):
        is_listed or start(root)
elif verb == 'long-backup':  # vzdump, until the file 'backup-done' exists
    with task('vzdump'):
        save(lock='backup')
        if is_off := not is_running():
            with file_lock():
                start(root, '-S')
        await_file('backup-done')
        if is_off:
            stop('quit')
        save(lock=None)
elif verb == 'quick-backup':  # vzdump --mode stop, whose lock is gone as soon as the container is
    with task('vzdump'):
        save(lock='backup')
        await_file('shut-down')
        os.kill(int((root / f'sys/fs/cgroup/lxc/{vmid}/ns/cgroup.procs').read_text()), 9)
        save(lock=None)
        time.sleep(BACKUP_CLEANUP_SECONDS)
        start(root)
elif verb == 'backup' and not is_vm:  # vzdump --mode stop unlocks a container before it restarts it
    with task('vzdump'):
        save(lock='backup')
        os.kill(int((root / f'sys/fs/cgroup/lxc/{vmid}/ns/cgroup.procs').read_text()), 9)
        time.sleep(STARTUP_SECONDS)
        save(lock=None)
        time.sleep(BACKUP_CLEANUP_SECONDS)
        start(root)
elif verb == 'backup':  # vzdump --mode stop
    with task('vzdump'):
        save(lock='backup')
        with task('qmshutdown'):
            stop()
        start(root, '-S')
        qmp('cont')
        save(lock=None)
else:
    die(f'unknown command {verb}')
