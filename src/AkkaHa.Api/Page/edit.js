// Edits a guest's definition. Changes that others have made since the form was opened are not overwritten.

import { get } from './api.js';
import { field, h, select, show } from './dom.js';
import { forceBox } from './options.js';
import { may, order } from './orders.js';

export function build(root, id) {
  const place = h('section', {}, h('p', {}, 'Loading …'));
  root.append(h('p', {}, h('a', { href: `#/guest/${id}` }, `← ${id}`)), h('h1', {}, `Edit ${id}`), place);
  if (!may('admin')) {
    show(place, h('p', {}, 'Only an admin may edit guests.'));
    return () => {};
  }

  const force = forceBox();
  const loaded = load().catch(error => show(place, h('p', { class: 'banner warn' }, error.message)));
  return () => loaded;

  async function load() {
    const [known, groups] = await Promise.all([get(`/v1/resources/${id}`), get('/v1/groups')]);
    const guest = known.guest;
    const number = (name, value, min) => h('input', { name, id: name, type: 'number', min, value: value === null ? '' : String(value) });
    const form = h('form', { class: 'form', onsubmit: event => { event.preventDefault(); save(known.digest, form); } },
      field('Name', h('input', { name: 'name', id: 'name', maxlength: '100', value: guest.name })),
      field('Memory in MiB', number('memoryMib', guest.memoryMib, '1'), 'applies at the next start'),
      field('CPUs', number('cpus', guest.cpus, '1'), 'applies at the next start'),
      field('Group', select('group', [['', 'any node'], ...Object.keys(groups)], guest.group ?? '')),
      field('Failback', select('failback', [['', 'group default'], ['true', 'yes'], ['false', 'no']], String(guest.failback ?? ''))),
      field('Boot order', number('bootOrder', guest.bootOrder, '0'), 'lower first; empty for no order'),
      field('Priority', number('priority', guest.priority ?? 0), 'higher is recovered first when room is short'),
      field('Expendable', select('expendable', ['no', 'yes'], guest.expendable ? 'yes' : 'no'), 'shut down when a recovery needs its room'),
      field('RTO in seconds', number('rtoSeconds', guest.rtoSeconds, '1'), 'recovery time objective; optional'),
      force.element,
      h('button', { class: 'primary', id: 'save' }, 'Save'));
    show(place, form);
  }

  async function save(digest, form) {
    const value = name => form.elements[name].value.trim();
    const number = name => value(name) === '' ? null : Number(value(name));
    const change = {
      name: value('name'), memoryMib: Number(value('memoryMib')), cpus: Number(value('cpus')), group: value('group') || null,
      failback: value('failback') === '' ? null : value('failback') === 'true', bootOrder: number('bootOrder'), rtoSeconds: number('rtoSeconds'),
      priority: number('priority'), expendable: value('expendable') === 'yes',
    };
    const query = new URLSearchParams({ digest, ...force.body() });
    if (await order(`${id} saved`, 'PATCH', `/v1/resources/${id}?${query}`, change)) location.hash = `#/guest/${id}`;
  }
}
