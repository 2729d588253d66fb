// Drills: charts past results, starts a drill, and schedules recurring ones.

import { get, seldom } from './api.js';
import { chart } from './chart.js';
import { field, h, row, select, showNew, state, table, time } from './dom.js';
import { button, may, order, sure } from './orders.js';

const most = 8;
const kinds = {
  maintenance: 'drain the node and return its guests', migrate: 'live-migrate guests and back', crm: 'force a change of CRM', 'power-off': 'power-cycle the node',
  partition: 'isolate the node', 'service-stop': 'freeze the daemon', storage: 'simulate storage loss',
};
const emptied = ['power-off', 'partition', 'service-stop', 'storage'];
const results = { PASS: 'passed', FAIL: 'failed', OPEN: 'running' };

export const result = report => state(results[report.result] ?? report.result);
export const seconds = value => value === null || value === undefined ? '–' : `${value.toFixed(1)} s`;
export const stop = () => button('stop-drill', 'Stop', 'operator', () => order('Stopping the drill', 'POST', '/v1/drills/stop', { why: 'an operator stopped it on the web page' }), 'danger');

export function build(root) {
  const open = h('section', { 'aria-live': 'polite' });
  const charts = h('section', {});
  const past = h('section', {}, h('p', {}, 'Loading …'));
  const plans = h('section', {});
  const begin = form('run', 'Run', [field('Force', h('input', { name: 'force', id: 'run-force', type: 'checkbox' }), 'even if guests cannot fail over')], run);
  const plan = form('plan', 'Schedule', [
    field('Time (UTC)', h('input', { name: 'cron', id: 'plan-cron', required: true, value: '0 3 1 * *', list: 'times' }), 'minute, hour, day, month, day of the week'),
    field('Window in hours', h('input', { name: 'window', id: 'plan-window', type: 'number', min: '0.1', step: 'any', value: '2', required: true }), 'skipped if the cluster stays unhealthy for this long'),
    h('datalist', { id: 'times' }, [['0 3 1 * *', 'the first of each month'], ['0 3 * * 0', 'each Sunday'], ['0 3 1 */3 *', 'each quarter']].map(([value, text]) => h('option', { value }, text))),
  ], schedule);
  root.append(h('h1', {}, 'Drills'), h('p', {}, 'A drill injects a fault, measures the recovery, and reverts the fault. By default it affects only canary guests.'),
    open, charts, past, may('admin') ? h('section', {}, h('h2', {}, 'Run a drill'), begin) : '', h('h2', {}, 'Schedules'), plans, may('admin') ? plan : '');
  let leader;
  const isTime = seldom(10000);

  return async function update({ status, changed }) {
    leader = status.crmNode;
    for (const { elements: { node } } of [begin, plan]) {
      const names = status.nodes.filter(n => n.condition !== 'arbiter').map(n => n.name);
      if (node.options.length !== names.length) node.replaceChildren(...names.map(name => h('option', { value: name }, name)));
    }
    if (!isTime(changed)) return;
    try {
      const [reports, schedules] = await Promise.all([get('/v1/drills'), get('/v1/drills/schedules')]);
      const running = reports.find(r => r.result === 'OPEN');
      showNew(open, running?.id ?? null, () => running && h('p', { class: 'banner row' }, h('span', {}, 'Running: ', h('a', { href: `#/drill/${running.id}` }, name(running))), stop()));
      showNew(charts, reports.filter(r => r !== running), drawn);
      showNew(past, reports, list);
      showNew(plans, schedules, planned);
    } catch (error) {
      showNew(open, error.message, text => h('p', { class: 'banner warn' }, text));
    }
  };

  async function run(value, body) {
    const node = value.kind === 'crm' ? leader ?? value.node : value.node;
    const force = begin.elements.force.checked;
    const stake = body.allGuests ? ' All its guests are affected.' : ' Its guests are migrated away first and return afterwards; only canaries stay.';
    const question = `Drill on ${node}: ${kinds[value.kind]}.${emptied.includes(value.kind) ? stake : ''}`;
    if (!await sure(question, 'Run', force ? node : undefined)) return;
    const begun = await order(`Drill on ${node} started`, 'POST', '/v1/drills', { kind: value.kind, node, ...body, force });
    if (begun) location.hash = `#/drill/${begun.index}`;
  }

  function schedule(value, body) {
    const { cron, window } = plan.elements;
    order(`Drill on ${value.node} scheduled`, 'PUT', `/v1/drills/schedules/${value.kind}/${value.node}`, { cron: cron.value.trim(), windowSeconds: 3600 * Number(window.value), ...body });
  }

  function planned(schedules) {
    if (schedules.length === 0) return h('p', {}, 'No drills are scheduled.');
    const columns = ['Drill', 'Time (UTC)', 'Next', 'Last run', ''];
    return table('Scheduled drills', columns, schedules.map(s => row(columns, [
      `${s.kind} of ${s.node}${s.times.allGuests ? ', all guests' : ''}`, s.times.cron, s.next ? time(s.next) : 'never', s.skipped ? [state('skipped'), ` ${s.skipped}`] : '',
      may('admin') && h('span', { class: 'row' }, button(`change-${s.kind}-${s.node}`, 'Edit', 'admin', () => fill(s)), button(`end-${s.kind}-${s.node}`, 'Remove', 'admin', () =>
        order(`Schedule for ${s.node} removed`, 'DELETE', `/v1/drills/schedules/${s.kind}/${s.node}`), 'danger')),
    ])));
  }

  function fill({ kind, node, times }) {
    const set = { kind, node, cron: times.cron, window: String(times.windowSeconds / 3600), rto: String(times.rtoSeconds), guests: String(times.allGuests) };
    for (const [key, value] of Object.entries(set)) plan.elements[key].value = value;
    plan.elements.cron.focus();
  }
}

const name = report => `${report.drill} of ${report.node}`;

function form(id, label, more, act) {
  const made = h('form', {
    class: 'form', onsubmit: event => {
      event.preventDefault();
      const { kind, node, rto, guests } = made.elements;
      act({ kind: kind.value, node: node.value }, { rtoSeconds: Number(rto.value), allGuests: guests.value === 'true' });
    },
  }, h('div', { class: 'wide' }, field('Type', h('select', { name: 'kind', id: `${id}-kind` }, Object.entries(kinds).map(([kind, text]) => h('option', { value: kind }, `${kind}: ${text}`))))),
  field('Node', h('select', { name: 'node', id: `${id}-node`, required: true })),
  field('RTO in seconds', h('input', { name: 'rto', id: `${id}-rto`, type: 'number', min: '1', value: '60', required: true })),
  field('Affected guests', select('guests', [['false', 'canaries only'], ['true', 'all its guests']])), more, h('button', { class: 'primary', id }, label));
  made.elements.guests.id = `${id}-guests`;
  return made;
}

function drawn(reports) {
  const timed = Object.keys(kinds).map(kind => [kind, reports.filter(r => r.drill === kind && r.failoverSeconds !== null).reverse()]).filter(([, some]) => some.length > 0);
  return timed.length > 0 && [h('h2', {}, 'Failover times'), h('div', { class: 'charts' }, timed.map(([kind, some]) => chart(kind, some)))];
}

function list(reports) {
  if (reports.length === 0) return h('p', {}, 'No drills have been run. A maintenance drill is the safest start.');
  const columns = ['Date', 'Drill', 'Result', 'Failover time', 'Issues'];
  const rows = reports.map(r => row(columns, [
    h('a', { id: `drill-${r.id}`, href: `#/drill/${r.id}` }, time(r.date)), name(r), result(r), r.rtoSeconds ? `${seconds(r.failoverSeconds)} of ${r.rtoSeconds} s` : '–', r.issues.join('; '),
  ]));
  return [h('h2', {}, 'Reports'), table('Reports', columns, rows.slice(0, most), 'brief'),
    rows.length > most && h('details', {}, h('summary', {}, `${rows.length - most} earlier reports`), table('Earlier reports', columns, rows.slice(most), 'brief'))];
}
