// One drill: its timeline, and each guest's downtime.

import { get } from './api.js';
import { h, row, seconds, show, showNew, table, time } from './dom.js';
import { result, stop } from './drills.js';
import { named, nameOf } from './names.js';
import { explained } from './refusals.js';
import { downloads } from './reports.js';

export function build(root, id) {
  const report = h('section', {}, h('p', {}, 'Loading …'));
  root.append(h('p', {}, h('a', { href: '#/drills' }, '← All drills')), report);
  let isOver = false;

  return async function update() {
    if (isOver) return;
    try {
      const drill = await get(`/v1/drills/${id}`);
      isOver = drill.result !== 'OPEN';
      showNew(report, drill, told);
    } catch (error) {
      // The drill may have taken down the answering node, so keep a report that is already shown.
      if (report.childElementCount < 2) show(report, h('p', { class: 'banner warn' }, error.message));
    }
  };
}

const offers = { '--canary': ['Add a canary'], '--guests all': ['all its guests'] };

// As 'akkaha drill export' names it.
const fileName = ({ drill, node, date }) =>
  `drill-${drill}-${node}-${new Date(date).toISOString().slice(0, 19).replace(/[-:]/g, '').replace('T', '-')}`;

function told(drill) {
  const moments = ['Time', 'Event'];
  const guests = ['Guest', 'From', 'To', 'Recovery time'];
  const facts = {
    Started: time(drill.date), Method: drill.method, Expected: drill.expected, 'Failover time': drill.rtoSeconds ? `${seconds(drill.failoverSeconds)} (RTO ${seconds(drill.rtoSeconds)})` : null,
    'Conflicting writes': drill.conflicts === null ? null : drill.conflicts === 0 ? 'none on the canary disks' : drill.conflicts, 'Run by': drill.tester,
    'Previous drill': drill.before && [h('a', { href: `#/drill/${drill.before.id}` }, time(drill.before.date)), ' ', result(drill.before), ` ${seconds(drill.before.failoverSeconds)}`],
  };
  return [
    h('h1', {}, `Drill: ${drill.drill} of ${drill.node}`), h('p', { class: 'row' }, result(drill),
    drill.result === 'OPEN' ? stop() : downloads(`/v1/drills/${drill.id}`, fileName(drill))),
    drill.issues.map(issue => h('p', { class: 'banner warn' }, explained(issue, offers))),
    h('dl', {}, Object.entries(facts).filter(([, text]) => text).map(([name, text]) => h('div', {}, h('dt', {}, name), h('dd', {}, text)))),
    drill.vms.length > 0 && [h('h2', {}, 'Guests'), table('Guests', guests, drill.vms.map(vm =>
      row(guests, [nameOf(vm.id), vm.from, vm.to ?? '–', seconds(vm.recoverySeconds)])))],
    h('h2', {}, 'Timeline'),
    table('Timeline', moments, drill.timeline.map(m => row(moments, [seconds(m.at), named(m.text)])), 'lines'),
  ];
}
