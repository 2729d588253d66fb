// HA → Add: adopts a running guest, or defines a new one.

import { get, seldom } from './api.js';
import { field, h, row, select, showNew, table } from './dom.js';
import { forceBox } from './options.js';
import { button, may, order } from './orders.js';

// A name such as disk.img or /dev/vg/disk says nothing about the format, so the user must choose.
const formatOf = path => /\.(raw|qcow2|vmdk)$/.exec(path.trim().toLowerCase())?.[1] ?? '';

export function build(root) {
  if (!may('admin')) {
    root.append(h('h1', {}, 'Add a guest'), h('p', {}, 'Only an admin may add guests.'));
    return () => {};
  }

  const running = h('section', {}, h('p', {}, 'Loading …'));
  const force = forceBox();
  const storage = h('select', { name: 'storage', id: 'storage', required: true });
  const group = h('select', { name: 'group', id: 'group' }, h('option', { value: '' }, 'any node'));
  const disk = h('input', {
    name: 'disk', id: 'disk', required: true, placeholder: '/mnt/vm/100.raw', oninput: suggest,
  });
  const format = select('format', [['', 'choose …'], 'raw', 'qcow2', 'vmdk']);
  Object.assign(format, { required: true, onchange: warn });
  const warning = h('strong', { id: 'format-warning', role: 'alert' });
  const form = h('form', { class: 'form', onsubmit: add },
    field('ID', h('input', { name: 'number', id: 'number', required: true, inputmode: 'numeric', pattern: '[1-9][0-9]{0,8}' }), 'as in vm:100'),
    field('Name', h('input', { name: 'name', id: 'name', maxlength: '100' })),
    field('Storage', storage),
    field('Disk', disk, 'the same path on every node'),
    field('Format', format, ['"qemu-img info" shows it. ', warning]),
    field('Memory in MiB', h('input', { name: 'memory', id: 'memory', type: 'number', min: '1', value: '2048', required: true })),
    field('CPUs', h('input', { name: 'cpus', id: 'cpus', type: 'number', min: '1', value: '2', required: true })),
    field('Bridge', h('input', { name: 'bridge', id: 'bridge', placeholder: 'vmbr0' }), 'empty for no network'),
    field('Group', group),
    field('State', select('requested', ['started', 'stopped'])),
    h('button', { class: 'primary' }, 'Add'));
  root.append(h('h1', {}, 'Add a guest'), force.element, h('h2', {}, 'Existing guests'), running, h('h2', {}, 'New guest'), form);
  load();
  const isTime = seldom(5000);
  return async ({ changed }) => {
    if (!isTime(changed)) return;
    const found = await get('/v1/unmanaged').catch(error => ({ error: error.message }));
    showNew(running, found, () => found.error ? h('p', { class: 'banner warn' }, found.error) : guests(found));
  };

  function suggest() {
    format.value = formatOf(disk.value);
    warn();
  }

  function warn() {
    const named = formatOf(disk.value);
    const differs = named && format.value && named !== format.value;
    warning.textContent = differs ? `The file name says ${named}. The wrong format can destroy the image.` : '';
  }

  async function load() {
    const [storages, groups] = await Promise.all([get('/v1/storages').catch(() => ({ storages: [] })), get('/v1/groups').catch(() => ({}))]);
    const shared = [...new Set(storages.storages.filter(s => s.shared).map(s => s.storage))];
    storage.append(...shared.map(s => h('option', { value: s }, s)), ...(shared.length === 0 ? [h('option', { value: '' }, 'no shared storage')] : []));
    group.append(...Object.keys(groups).map(g => h('option', { value: g }, g)));
  }

  function guests(all) {
    if (all.length === 0) return h('p', {}, 'No unmanaged guests were found.');
    const addable = all.filter(each => each.selected);
    const columns = ['Guest', 'State', 'Node', 'Memory', ''];
    return [
      table('Unmanaged guests', columns, all.map(({ found: f, running, newId }) => row(columns, [
        f.name, running ? 'running' : 'shut off', f.node, `${f.guest.memoryMib} MiB`,
        f.obstacle || [
          button(`take-${f.name}`, 'Add to HA', 'admin', () => take([{ found: f, running, newId }])),
          f.losses.length > 0 && h('small', {}, ` Lost at its next start: ${f.losses.join(', ')}.`),
        ],
      ]))),
      addable.length > 1 && h('p', {}, button('add-all', `Add all ${addable.length}`, 'admin', () => take(addable))),
    ];
  }

  // Stops at the first refusal, so that its reason stays visible.
  async function take(chosen) {
    for (const { found, running, newId: id } of chosen) {
      const body = { id, guest: found.guest, node: found.node, takeOver: true, requested: running ? 'started' : 'stopped' };
      if (!await order(`${found.name} added as ${id}`, 'POST', '/v1/resources', { ...body, ...force.body() })) return;
    }
    location.hash = chosen.length === 1 ? `#/guest/${chosen[0].newId}` : '#/';
  }

  async function add(event) {
    event.preventDefault();
    const value = name => form.elements[name].value.trim();
    const id = `vm:${value('number')}`;
    const guest = {
      name: value('name'), memoryMib: Number(value('memory')), cpus: Number(value('cpus')), disks: [{ storage: value('storage'), path: value('disk'), format: value('format') }],
      nics: value('bridge') ? [{ bridge: value('bridge') }] : [], group: value('group') || null,
    };
    const body = { id, guest, requested: value('requested'), ...force.body() };
    if (await order(`${id} added`, 'POST', '/v1/resources', body)) location.hash = `#/guest/${id}`;
  }
}
