// Admission control and automatic protection.

import { cached } from './api.js';
import { field, h, hide, row, table } from './dom.js';
import { named } from './names.js';
import { button, may, order } from './orders.js';

export const path = '/v1/cluster/options';

export function render(options) {
  const toggle = (key, name, meaning) => {
    const [now, next] = options[key] ? ['on', 'off'] : ['off', 'on'];
    return h('p', { class: 'row' }, h('span', {}, h('strong', {}, `${name} is ${now}. `), meaning),
      button(key, `Turn ${next}`, 'admin', () => order(`${name} turned ${next}`, 'PATCH', path, { [key]: !options[key] })));
  };
  const columns = ['Unprotected guest', 'Node', 'Status', 'Reason'];
  return [
    toggle('admissionControl', 'Admission control', 'It refuses changes that would leave a guest without a failover target.'),
    toggle('autoProtect', 'Automatic protection', `It adds guests that have run for ${options.autoProtectAfterSeconds} s.`),
    options.unprotected.length > 0 && table('Unprotected guests', columns,
      options.unprotected.map(guest => row(columns, [guest.name, guest.node, guest.status, named(guest.reason)]))),
  ];
}

// A checkbox that appears only while admission control is on.
export function forceBox() {
  const box = h('input', { id: 'force', type: 'checkbox' });
  const element = h('div', { hidden: true }, field('Override admission control', box));
  const getOptions = cached(path, 60000);
  return {
    element,
    isSet: () => box.checked && !element.hidden,
    follow: async status => hide(element, !may('operator') || !(await getOptions(status))?.admissionControl),
  };
}
