// How several pages show load, migrations and protection.

import { get, seldom } from './api.js';
import { count, h } from './dom.js';
import { nameList } from './names.js';

export const runs = guest => guest.actual === 'started' || guest.actual === 'migrating';

// A guest without what changes by the second, so that it is redrawn only for news.
export const steady = guest =>
  ({ ...guest, blockers: null, protection: guest.protection && { ...guest.protection, evidenceAgeSeconds: null } });

export function runningByNode(status) {
  const counts = new Map();
  for (const { node } of status.resources.filter(runs)) counts.set(node, (counts.get(node) ?? 0) + 1);
  return counts;
}

// Returns a function that gives the running unmanaged guests, as last known. It does not wait, because all nodes are asked.
export function unmanagedGuests() {
  const isDue = seldom(30000);
  let [known, basis] = [null, ''];
  return (status, onNews) => {
    const now = [status.resources.length, status.nodes.map(node => node.reachable)].join();
    if (isDue(now !== basis)) {
      get('/v1/unmanaged', 30000).then(all => { known = all.filter(each => each.running).map(each => each.found); onNews(); }, () => {});
    }
    basis = now;
    return known;
  };
}

const meter = (name, value, total) => h('span', { class: 'gauge' }, h('small', {}, `${name} ${value} % of ${total}`),
  h('meter', { 'aria-label': name, max: 100, low: 80, high: 90, optimum: 0, value }));

export const usage = ({ cpus, memoryMib, used }) =>
  [meter('CPU', used.cpuPercent, count(cpus, 'core')), meter('RAM', used.memoryPercent, `${Math.round(memoryMib / 1024)} GiB`)];

export const migration = ({ to, percent }) => h('span', { class: 'gauge' }, `Migrating to ${to}: ${percent} %`,
  h('progress', { 'aria-label': 'Migration', max: 100, value: percent }));

const displaced = ({ displaces }) => displaces ? `, where it shuts down ${nameList(displaces)}` : '';

export const failover = protection => protection && ({
  protected: `fails over to ${protection.target}${displaced(protection)}`,
  unprotected: h('strong', { class: 'bad' }, '✕ cannot fail over'),
}[protection.state] ?? h('strong', { class: 'warn' }, '? unknown'));

// The failures that protected guests would not survive.
export const gaps = verdicts => [...new Set(verdicts.map(each => each?.notCovered).filter(Boolean))]
  .map(gap => h('p', {}, `Not covered: ${gap}.`));

// Sums up the guests' verdicts. It is green only while the cluster is healthy too.
export function verdict(status) {
  const line = (kind, text) => h('p', { id: 'verdict', class: `verdict ${kind}` }, text);
  const states = status.resources.filter(r => r.protection).map(r => r.protection.state);
  const share = state => `${states.filter(each => each === state).length} of ${count(states.length, 'guest')}`;
  if (status.stale) return line('warn', '? Protection is unknown: the CRM did not answer.');
  if (states.length === 0) return null;
  if (states.includes('unprotected')) return line('bad', `✕ Not protected: ${share('unprotected')} cannot fail over.`);
  if (states.includes('unknown')) return line('warn', `? Protection is unknown for ${share('unknown')}.`);
  return status.health === 'ok' ? line('good', '✓ Protected: every managed guest that runs can fail over.')
    : line('warn', '! The guests can fail over, but the cluster has problems.');
}
