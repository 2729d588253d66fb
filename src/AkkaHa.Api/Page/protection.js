// What failover depends on: the checklists of 'akkaha doctor', fence devices and storages.

import { cached, send } from './api.js';
import { h, row, show, showNew, state, table, time } from './dom.js';
import { gaps, steady, verdict } from './indicators.js';
import { named, titleOf } from './names.js';
import * as options from './options.js';
import { button } from './orders.js';

const mostGuests = 10;
const unavailable = () => h('p', { class: 'banner warn' }, 'Not available: the cluster did not answer.');

export function build(root) {
  const [summary, checks, fencing, stores, automatic] = [1, 2, 3, 4, 5].map(() => h('section', {}, h('p', {}, 'Loading …')));
  show(root, h('h1', {}, 'Protection'), summary, checks, h('h2', {}, 'Options'), automatic, h('h2', {}, 'Fence devices'),
    h('p', {}, 'A failed node must be fenced before its guests restart elsewhere. A test only reads the power state.'),
    button('fence-test', 'Test all', 'operator', test), fencing, h('h2', {}, 'Storages'), stores);
  const parts = [
    [summary, verdictsIn, exposed], [checks, cached('/v1/checklist', 30000, 60000), checklists],
    [automatic, cached(options.path, 10000), options.render],
    [fencing, cached('/v1/fencing/test', 30000), devices], [stores, cached('/v1/storages', 10000), storages],
  ];

  return ({ status }) => Promise.all(parts.map(async ([section, load, render]) =>
    showNew(section, await load(status), data => data ? render(data, status) : unavailable())));

  async function test() {
    show(fencing, h('p', {}, 'Testing …'));
    show(fencing, await send('POST', '/v1/fencing/test').then(
      report => devices({ at: Date.now(), ...report }), error => h('p', { class: 'banner warn' }, error.message)));
  }
}

const verdictsIn = ({ stale, health, resources }) =>
  ({ stale, health, resources: resources.map(steady).map(({ id, name, protection }) => ({ id, name, protection })) });

function exposed(status) {
  const guests = status.resources.filter(r => r.protection?.problem);
  const item = r => h('li', {}, h('a', { href: `#/guest/${r.id}` }, titleOf(r.id)), `: ${named(r.protection.problem)}`);
  const zoned = status.resources.filter(r => r.protection?.zoneProblem && !r.protection.problem);
  const ofZone = r => h('li', {}, h('a', { href: `#/guest/${r.id}` }, titleOf(r.id)),
    ` may not survive the loss of zone ${r.protection.zone}: ${named(r.protection.zoneProblem)}`);
  return [verdict(status), gaps(status.resources.map(r => r.protection)),
    zoned.length > 0 && h('ul', {}, zoned.slice(0, mostGuests).map(ofZone)),
    guests.length > 0 && h('ul', {}, guests.slice(0, mostGuests).map(item)),
    guests.length > mostGuests && h('p', {}, 'Filter the overview by "unprotected" to see them all.')];
}

function checklists(items, status) {
  const item = i => h('li', {}, state(!i.problem ? 'ok' : i.required ? 'failed' : 'warning'),
    h('span', {}, h('strong', {}, i.name), i.problem && [`: ${named(i.problem)}.`, h('small', {}, i.remedy)]));
  const list = (name, some) => [h('h2', {}, `${name}: ${some.filter(i => !i.problem).length} of ${some.length}`),
    h('ul', { class: 'checklist' }, some.map(item))];
  return [list('Minimum requirements', items.filter(i => i.required)), list('Production checklist', items.filter(i => !i.required)),
    h('p', {}, `Checked on ${status.answeredBy}. Run "akkaha doctor" on each node for its full report.`)];
}

function devices({ at, testedBy, results }) {
  if (!at) return h('p', {}, `${testedBy} has not tested them yet.`);
  if (results.length === 0) return h('p', { class: 'banner warn' }, 'No fence devices: failover needs a watchdog or an operator.');
  const columns = ['Node', 'Device', 'Power', 'Working', 'Details'];
  return [h('p', {}, `Last tested by ${testedBy}: ${time(at)}`), table('Fence devices', columns,
    results.map(r => row(columns, [r.node, `${r.device} (${r.kind})`, r.power, state(r.works ? 'yes' : 'no'), r.detail])))];
}

function storages(report) {
  const columns = ['Storage', 'Node', 'Available', 'Used', 'Last error'];
  const used = s => s.totalBytes ? `${Math.round(100 * s.usedBytes / s.totalBytes)} % of ${Math.round(s.totalBytes / 2 ** 30)} GiB` : '–';
  const available = s => s.available === null ? 'not probed yet' : state(s.available ? 'yes' : 'no');
  return [report.storages.length === 0 ? h('p', {}, 'No storages are configured.')
    : table('Storages', columns, report.storages.map(s => row(columns, [s.storage, s.node, available(s), used(s), s.lastError]))),
  report.silent.length > 0 && h('p', {}, `No answer from ${report.silent.join(', ')}.`)];
}
