#!/usr/bin/python3
"""The stand-in's ha-manager and pvesh, and the requests that qm and pct pass to the manager. See proxmox.py.

Like the real ones, they only edit the files in etc/pve/ha, under the lock domain-ha. The file 'ha-calls' lists the calls.
"""
import contextlib
import json
import sys
import time
from pathlib import Path

LOCK_SECONDS = 5
GUEST_KEYS = {'state', 'max_restart', 'max_relocate', 'failback', 'group', 'comment'}
program = Path(sys.argv[0])
root = program.parents[2]
etc = root / 'etc/pve'


def text(name):
    return (etc / name).read_text() if (etc / name).exists() else ''


def replace(name, content):
    draft = etc / f'{name}.tmp'
    draft.write_text(content)
    draft.rename(etc / name)


def read(name):
    """The sections of a file, by (type, name)."""
    sections: dict[tuple[str, ...], dict[str, str]] = {}
    for line in filter(str.strip, text(f'ha/{name}.cfg').splitlines()):
        if line[0].isspace():
            key, _, value = line.strip().partition(' ')
            sections[next(reversed(sections))][key] = value
        else:
            sections[tuple(part.strip() for part in line.split(':'))] = {}
    return sections


def save(name, sections):
    replace(f'ha/{name}.cfg', ''.join(
        f'{kind}: {title}\n' + ''.join(f'\t{key} {value}\n' for key, value in keys.items()) + '\n'
        for (kind, title), keys in sections.items()))


@contextlib.contextmanager
def locked():
    lock, end = etc / 'priv/lock/domain-ha', time.monotonic() + LOCK_SECONDS
    while True:
        with contextlib.suppress(FileExistsError):
            lock.mkdir()
            break
        if time.monotonic() > end:
            sys.exit("cfs-lock 'domain-ha' error: got lock request timeout")
        time.sleep(0.02)
    try:
        yield
    finally:
        lock.rmdir()


def queue(*words):
    replace('ha/crm_commands', text('ha/crm_commands') + ' '.join(words) + '\n')


def put(name, key, options, is_new):
    sections = read(name)
    if (key in sections) == is_new:
        sys.exit(f"'{key[1]}' is already defined" if is_new else f"no such entry '{key[1]}'")
    keys = sections.setdefault(key, {})
    keys.pop(options.pop('delete', None), None)
    keys.update(options)
    members = [guest for (kind, _), each in sections.items() if kind == 'node-affinity' for guest in each['resources'].split(',')]
    if len(members) != len(set(members)):
        sys.exit('a resource is already used in another node affinity rule')
    save(name, sections)


def drop(name, title):
    sections = read(name)
    save(name, {key: keys for key, keys in sections.items() if key[1] != title})


def refuse_in_error(sid, state=None):
    services = json.loads(text('ha/manager_status') or '{}').get('service_status', {})
    if services.get(sid, {}).get('state') == 'error' and state != 'disabled':
        sys.exit(f"service '{sid}' in error state, must be disabled and fixed first")


def remove(sid):
    drop('resources', sid.split(':')[1])
    rules = read('rules')
    for keys in rules.values():
        keys['resources'] = ','.join(each for each in keys['resources'].split(',') if each != sid)
    save('rules', {key: keys for key, keys in rules.items() if keys['resources']})


def run(words, options):
    match words:
        case ['add' | 'set' as verb, sid]:
            if unknown := options.keys() - GUEST_KEYS - {'delete'}:
                sys.exit(f'Unknown option: {unknown.pop()}')
            refuse_in_error(sid, options.get('state'))
            put('resources', tuple(sid.split(':')), options, verb == 'add')
        case ['remove', sid]:
            remove(sid)
        case ['rules', 'add' | 'set' as verb, kind, name]:
            if read('groups'):
                sys.exit('ha groups have not been migrated yet')
            put('rules', (kind, name), options, verb == 'add')
        case ['rules', 'remove', name]:
            drop('rules', name)
        case ['groupadd' | 'groupset' as verb, name]:
            put('groups', ('group', name), options, verb == 'groupadd')
        case ['groupremove', name]:
            drop('groups', name)
        case ['crm-command', 'node-maintenance', verb, node]:
            queue(f'{verb}-node-maintenance', node)
        case ['crm-command', *request]:
            queue(*request)
        case ['migrate' | 'relocate', *_]:
            queue(*words)
        case _:
            sys.exit(f'unknown command {words}')


def is_managed(sid):
    entry = read('resources').get(tuple(sid.split(':')))
    disarm = json.loads(text('ha/manager_status') or '{}').get('disarm', {})
    return entry is not None and entry.get('state') != 'ignored' and disarm.get('mode') != 'ignore'


def redirect(sid, verb, *options):
    """Exits with 3 if the tool must do the work itself."""
    if not is_managed(sid):
        sys.exit(3)
    refuse_in_error(sid)
    with locked():
        if verb == 'start':
            put('resources', tuple(sid.split(':')), dict(state='started'), is_new=False)
        elif verb == 'migrate':
            queue('migrate', sid, options[0])
        else:
            queue('stop', sid, '0' if verb == 'stop' else options[1] if options else '60')


def main(arguments):
    if arguments[0] == '--redirect':
        return redirect(*arguments[1:])
    with (root.parent / 'ha-calls').open('a') as calls:
        print(program.name, *arguments, file=calls)
    first = next((at for at, word in enumerate(arguments) if word.startswith('--')), len(arguments))
    options = {key[2:]: value for key, value in zip(arguments[first::2], arguments[first + 1::2], strict=True)}
    if program.name == 'pvesh':
        others = [line for line in text('datacenter.cfg').splitlines(keepends=True) if not line.startswith('ha:')]
        return (etc / 'datacenter.cfg').write_text(''.join(others) + f'ha: {options["ha"]}\n')
    with locked():
        return run(arguments[:first], options)


main(sys.argv[1:])
