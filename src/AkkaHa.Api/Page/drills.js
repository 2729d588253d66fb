// Drills: charts past results, starts a drill, and schedules recurring ones.

import { cached } from './api.js';
import { canarySection, hasCanary, startCanary } from './canary.js';
import { chart } from './chart.js';
import { field, h, row, seconds, select, setOptions, showNew, state, table, time, warning } from './dom.js';
import { editingForm } from './editing.js';
import { named } from './names.js';
import { button, form, may, order, sure } from './orders.js';

const most = 8;
const kinds = {
  maintenance: 'drain the node and return its guests', migrate: 'live-migrate guests and back', crm: 'force a change of CRM', 'power-off': 'power-cycle the node',
  partition: 'isolate the node', 'service-stop': 'freeze the daemon', storage: 'simulate storage loss',
};
const emptied = ['power-off', 'partition', 'service-stop', 'storage'];
const needGuests = [...emptied, 'migrate'];
const results = { PASS: 'passed', FAIL: 'failed', OPEN: 'running' };

export const result = report => state(results[report.result] ?? report.result);
export const stop = () => button('stop-drill', 'Stop', 'operator', () => order('Stopping the drill', 'POST', '/v1/drills/stop', { why: 'an operator stopped it on the web page' }), 'danger');

export function build(root) {
  const open = h('section', { 'aria-live': 'polite' });
  const [charts, canary, plans] = [1, 2, 3].map(() => h('section', {}));
  const past = h('section', {}, h('p', {}, 'Loading …'));
  const [now, later] = [drillFields('run'), drillFields('plan')];
  const force = h('input', { id: 'run-force', type: 'checkbox' });
  const begin = form('run-form', run, now.elements, field('Force', force, 'even if guests cannot fail over'),
    h('div', { class: 'row submit' }, h('button', { class: 'primary', id: 'run' }, 'Run')));
  const planner = scheduleForm(later);
  root.append(h('h1', {}, 'Drills'),
    h('p', {}, 'A drill injects a fault, measures the recovery, and reverts the fault. '
      + 'By default it affects only canary guests.'),
    open, charts, past, may('admin') ? h('section', {}, h('h2', {}, 'Run a drill'), canary, begin) : '',
    h('h2', {}, 'Schedules'), plans, may('admin') ? planner.element : '');
  const [getReports, getSchedules] = [cached('/v1/drills', 10000), cached('/v1/drills/schedules', 10000)];
  const showCanary = canarySection(canary, () => now.read().node);
  let leader;

  return async function update({ status }) {
    leader = status.crmNode;
    const hosts = status.nodes.filter(n => n.condition !== 'arbiter').map(n => n.name);
    for (const each of [now, later]) each.offerNodes(hosts);
    const [reports, schedules] = await Promise.all([
      getReports(status), getSchedules(status), may('admin') && showCanary(status),
    ]);
    const running = reports?.find(r => r.result === 'OPEN');
    showNew(open, running?.id, () => running && h('p', { class: 'banner row' },
      h('span', {}, 'Running: ', h('a', { href: `#/drill/${running.id}` }, name(running))), stop()));
    showNew(charts, reports?.filter(r => r !== running) ?? [], drawn);
    showNew(past, reports ?? getReports.error, () => reports ? list(reports) : warning(getReports.error));
    showNew(plans, schedules, () => schedules && planned(schedules, planner));
  };

  async function run() {
    const drill = { ...now.read(), force: force.checked };
    if (drill.kind === 'crm') drill.node = leader ?? drill.node;
    const { kind, node, allGuests } = drill;
    const addsCanary = needGuests.includes(kind) && !allGuests && !await hasCanary();
    const stake = allGuests ? ' All its guests are affected.'
      : ' Its guests are migrated away first and return afterwards; only canaries stay.';
    const question = `Drill on ${node}: ${kinds[kind]}.${emptied.includes(kind) ? stake : ''}`;
    const details = addsCanary
      && h('p', {}, 'No canary runs. One is started first: a tiny guest that stays for later drills.');
    const label = addsCanary ? 'Add a canary and run' : 'Run';
    if (!await sure(question, label, { word: drill.force && node, details })) return;
    if (addsCanary && !await startCanary(node)) return;
    const offers = {
      '--force': ['Force'], '--guests all': ['all its guests'], '--canary': ['Add a canary'],
      '--allow-downtime': ['Allow downtime'],
    };
    const begun = await order(`Drill on ${node} started`, 'POST', '/v1/drills', drill, offers);
    if (begun) location.hash = `#/drill/${begun.index}`;
  }
}

const name = report => `${report.drill} of ${report.node}`;

function drillFields(id) {
  const kind = select('kind', Object.entries(kinds).map(([key, text]) => [key, `${key}: ${text}`]));
  const guests = select('guests', [['false', 'canaries only'], ['true', 'all its guests']]);
  const node = h('select', { id: `${id}-node`, required: true });
  const rto = h('input', { id: `${id}-rto`, type: 'number', min: '1', step: 'any', value: '90', required: true });
  const downtime = h('input', { id: `${id}-downtime`, type: 'checkbox' });
  [kind.id, guests.id] = [`${id}-kind`, `${id}-guests`];
  return {
    elements: [
      h('div', { class: 'wide' }, field('Type', kind)), field('Node', node), field('RTO (s)', rto),
      field('Affected guests', guests), field('Allow downtime', downtime, 'for guests that cannot migrate live'),
    ],
    offerNodes: names => setOptions(node, names),
    read: () => ({
      kind: kind.value, node: node.value, rtoSeconds: Number(rto.value), allGuests: guests.value === 'true',
      ...(downtime.checked && { allowDowntime: true }),
    }),
    write(drill) {
      [kind.value, node.value, rto.value, guests.value] = [drill.kind, drill.node, drill.rtoSeconds, drill.allGuests];
      downtime.checked = Boolean(drill.allowDowntime);
    },
  };
}

function scheduleForm(fields) {
  const examples =
    { '0 3 1 * *': 'the first of each month', '0 3 * * 0': 'each Sunday', '0 3 1 */3 *': 'each quarter' };
  const cron = h('input', { id: 'plan-cron', required: true, value: '0 3 1 * *', list: 'times' });
  const hours = h('input', { id: 'plan-window', type: 'number', min: '0', step: 'any', value: '2', required: true });
  return editingForm('plan', 'Schedule', {
    heading: 'New schedule',
    elements: [
      fields.elements, field('Time (UTC)', cron, 'minute, hour, day, month, day of the week'),
      field('Window (hours)', hours, 'skipped if the cluster stays unhealthy for this long'),
      h('datalist', { id: 'times' }, Object.entries(examples).map(([value, text]) => h('option', { value }, text))),
    ],
    write({ kind, node, times }) {
      fields.write({ kind, node, ...times });
      [cron.value, hours.value] = [times.cron, times.windowSeconds / 3600];
    },
    save(edited) {
      const { kind, node, ...options } = fields.read();
      const query = edited ? `replaces=${edited.kind}/${edited.node}` : 'create=true';
      const times = { ...options, cron: cron.value.trim(), windowSeconds: 3600 * Number(hours.value) };
      return order(`Drill on ${node} scheduled`, 'PUT', `/v1/drills/schedules/${kind}/${node}?${query}`, times);
    },
  });
}

function planned(schedules, planner) {
  if (schedules.length === 0) return h('p', {}, 'No drills are scheduled.');
  const columns = ['Drill', 'Time (UTC)', 'Next', 'Last run', ''];
  const remove = async ({ kind, node }) => await sure(`Remove the schedule for ${kind} of ${node}?`, 'Remove')
    && order(`Schedule for ${node} removed`, 'DELETE', `/v1/drills/schedules/${kind}/${node}`);
  return table('Scheduled drills', columns, schedules.map(s => row(columns, [
    `${s.kind} of ${s.node}${s.times.allGuests ? ', all guests' : ''}`, s.times.cron, s.next ? time(s.next) : 'never',
    s.skipped ? [state('skipped'), ` ${named(s.skipped)}`] : '',
    may('admin') && h('span', { class: 'row' },
      button(`change-${s.kind}-${s.node}`, 'Edit', 'admin', () => planner.edit(s, `${s.kind} of ${s.node}`)),
      button(`end-${s.kind}-${s.node}`, 'Remove', 'admin', () => remove(s), 'danger')),
  ])));
}

function drawn(reports) {
  const timed = Object.keys(kinds).map(kind => [kind, reports.filter(r => r.drill === kind && r.failoverSeconds !== null).reverse()]).filter(([, some]) => some.length > 0);
  return timed.length > 0 && [h('h2', {}, 'Failover times'), h('div', { class: 'charts' }, timed.map(([kind, some]) => chart(kind, some)))];
}

function list(reports) {
  if (reports.length === 0) return h('p', {}, 'No drills have been run. A maintenance drill is the safest start.');
  const columns = ['Date', 'Drill', 'Result', 'Failover time', 'Issues'];
  const rows = reports.map(r => row(columns, [
    h('a', { id: `drill-${r.id}`, href: `#/drill/${r.id}` }, time(r.date)), name(r), result(r),
    r.rtoSeconds ? `${seconds(r.failoverSeconds)} of ${r.rtoSeconds} s` : '–', named(r.issues.join('; ')),
  ]));
  return [h('h2', {}, 'Reports'), table('Reports', columns, rows.slice(0, most), 'brief'),
    rows.length > most && h('details', {}, h('summary', {}, `${rows.length - most} earlier reports`), table('Earlier reports', columns, rows.slice(most), 'brief'))];
}
