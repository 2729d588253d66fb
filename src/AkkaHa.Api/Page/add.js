// HA → Add: adopts a running guest, or defines a new one.

import { cached } from './api.js';
import { field, h, row, select, setOptions, showNew, table, warning } from './dom.js';
import { named } from './names.js';
import { forceBox } from './options.js';
import { button, forcible, form, may, order, orderEach } from './orders.js';
import { settingsFields } from './settings.js';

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
  const fields = settingsFields();
  const size = { memoryMib: 2048, cpus: 2 };
  fields.follow(size);
  const disk = h('input', {
    name: 'disk', id: 'disk', required: true, placeholder: '/mnt/vm/100.raw', oninput: suggest,
  });
  const format = select('format', [['', 'choose …'], 'raw', 'qcow2', 'vmdk']);
  Object.assign(format, { required: true, onchange: warn });
  const mismatch = h('strong', { id: 'format-warning', role: 'alert' });
  const number = h('input', { id: 'number', required: true, inputmode: 'numeric', pattern: '[1-9][0-9]{0,8}' });
  const bridge = h('input', { id: 'bridge', placeholder: 'vmbr0' });
  const requested = select('requested', ['started', 'stopped']);
  const editor = form('new-guest', () => forcible(force.isSet(), add),
    field('ID', number, 'as in vm:100'), field('Storage', storage), field('Disk', disk, 'the same path on every node'),
    field('Format', format, ['"qemu-img info" shows it. ', mismatch]), field('Bridge', bridge, 'empty for no network'),
    field('State', requested), fields.elements,
    h('div', { class: 'row submit' }, h('button', { class: 'primary', id: 'add' }, 'Add')));
  root.append(h('h1', {}, 'Add a guest'), force.element, h('h2', {}, 'Existing guests'), running,
    h('h2', {}, 'New guest'), editor);
  const getFound = cached('/v1/unmanaged', 5000, 30000);
  const [getStorages, getGroups] = [cached('/v1/storages', 30000), cached('/v1/groups', 30000)];

  return ({ status }) => Promise.all([
    getFound(status).then(found => showNew(running, found, () => found ? guests(found) : warning(getFound.error))),
    getStorages(status).then(report => report && offerStorages(report.storages)),
    getGroups(status).then(groups => groups && fields.offerGroups(Object.keys(groups))),
    force.follow(status),
  ]);

  function suggest() {
    format.value = formatOf(disk.value);
    warn();
  }

  function warn() {
    const implied = formatOf(disk.value);
    const differs = implied && format.value && implied !== format.value;
    mismatch.textContent = differs ? `The file name says ${implied}. The wrong format can destroy the image.` : '';
  }

  function offerStorages(storages) {
    const shared = [...new Set(storages.filter(s => s.shared).map(s => s.storage))];
    setOptions(storage, shared.length > 0 ? shared : [['', 'no shared storage']]);
  }

  function guests(all) {
    if (all.length === 0) return h('p', {}, 'No unmanaged guests were found.');
    const addable = all.filter(each => each.selected);
    const columns = ['Guest', 'State', 'Node', 'Memory', ''];
    return [
      table('Unmanaged guests', columns, all.map(({ found: f, running, newId }) => row(columns, [
        f.name, running ? 'running' : 'shut off', f.node, `${f.guest.memoryMib} MiB`,
        named(f.obstacle) || [
          button(`take-${f.name}`, 'Add to HA', 'admin', () => take({ found: f, running, newId })),
          f.losses.length > 0 && h('small', {}, ` Lost at its next start: ${f.losses.join(', ')}.`),
        ],
      ]))),
      addable.length > 1 && h('p', {}, button('add-all', `Add all ${addable.length}`, 'admin', () => takeAll(addable))),
    ];
  }

  function take(chosen) {
    return forcible(force.isSet(), async (isForced, offers) => {
      const text = `${chosen.found.name} added as ${chosen.newId}`;
      if (await order(text, ...takeOver(chosen, isForced), offers)) location.hash = `#/guest/${chosen.newId}`;
    });
  }

  async function takeAll(chosen) {
    const title = ({ found, newId }) => `${found.name} (${newId})`;
    const refused = await orderEach('Addition', chosen, title, each => takeOver(each, force.isSet()));
    if (refused.length === 0) location.hash = '#/';
  }

  async function add(isForced, offers) {
    const id = `vm:${number.value.trim()}`;
    const guest = {
      ...size, ...fields.changes(),
      disks: [{ storage: storage.value, path: disk.value.trim(), format: format.value }],
      nics: bridge.value.trim() ? [{ bridge: bridge.value.trim() }] : [],
    };
    const body = { id, guest, requested: requested.value, force: isForced };
    const isAdded = await order(`${guest.name ?? id} added`, 'POST', '/v1/resources', body, offers);
    if (isAdded) location.hash = `#/guest/${id}`;
  }
}

const takeOver = ({ found: { guest, node }, running, newId: id }, force) =>
  ['POST', '/v1/resources', { id, guest, node, takeOver: true, requested: running ? 'started' : 'stopped', force }];
