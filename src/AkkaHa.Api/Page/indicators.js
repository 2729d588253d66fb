// How several pages show load, migrations and protection.

import { get, seldom } from './api.js';
import { count, h } from './dom.js';

export const runs = guest => guest.actual === 'started' || guest.actual === 'migrating';

export const title = guest => guest.name ? `${guest.name} (${guest.id})` : guest.id;

export function runningByNode(status) {
  const counts = new Map();
  for (const { node } of status.resources.filter(runs)) counts.set(node, (counts.get(node) ?? 0) + 1);
  return counts;
}

// Returns a function that gives the running unmanaged guests, as last known. It does not wait, because all nodes are asked.
export function unmanagedGuests() {
  const isDue = seldom(30000);
  let [known, managed] = [null, -1];
  return (status, onNews) => {
    if (isDue(managed !== status.resources.length)) {
      get('/v1/unmanaged', 30000).then(all => { known = all.filter(each => each.running).map(each => each.found); onNews(); }, () => {});
    }
    managed = status.resources.length;
    return known;
  };
}

const meter = (name, value, total) => h('span', { class: 'gauge' }, h('small', {}, `${name} ${value} % of ${total}`),
  h('meter', { 'aria-label': name, max: 100, low: 80, high: 90, optimum: 0, value }));

export const usage = ({ cpus, memoryMib, used }) =>
  [meter('CPU', used.cpuPercent, count(cpus, 'core')), meter('RAM', used.memoryPercent, `${Math.round(memoryMib / 1024)} GiB`)];

export const migration = ({ to, percent }) => h('span', { class: 'gauge' }, `Migrating to ${to}: ${percent} %`,
  h('progress', { 'aria-label': 'Migration', max: 100, value: percent }));

const displaced = ({ displaces }) => displaces ? `, where it shuts down ${displaces.join(', ')}` : '';

export const failover = forecast => forecast
  && (forecast.target ? `fails over to ${forecast.target}${displaced(forecast)}` : h('strong', { class: 'bad' }, '✕ cannot fail over'));

// The forecast is undefined while it loads, and null if the cluster gave none.
export function verdict(forecast) {
  const line = (kind, text) => h('p', { id: 'verdict', class: `verdict ${kind}` }, text);
  if (forecast === null) return line('warn', '? Protection is unknown: the CRM did not answer.');
  if (!forecast?.length) return null;
  const exposed = forecast.filter(guest => !guest.target).length;
  return exposed === 0 ? line('good', '✓ Protected: every managed guest that runs can fail over.')
    : line('bad', `✕ Not protected: ${exposed} of ${count(forecast.length, 'running guest')} cannot fail over.`);
}
