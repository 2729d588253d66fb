// One drill: its timeline, and each guest's downtime.

import { get } from './api.js';
import { h, row, show, showNew, table, time } from './dom.js';
import { result, seconds, stop } from './drills.js';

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

function told(drill) {
  const moments = ['Time', 'Event'];
  const guests = ['Guest', 'From', 'To', 'Recovery time'];
  const facts = {
    Started: time(drill.date), Method: drill.method, Expected: drill.expected, 'Failover time': drill.rtoSeconds ? `${seconds(drill.failoverSeconds)} (RTO ${seconds(drill.rtoSeconds)})` : null,
    'Conflicting writes': drill.conflicts === null ? null : drill.conflicts === 0 ? 'none on the canary disks' : drill.conflicts, 'Run by': drill.tester,
    'Previous drill': drill.before && [h('a', { href: `#/drill/${drill.before.id}` }, time(drill.before.date)), ' ', result(drill.before), ` ${seconds(drill.before.failoverSeconds)}`],
  };
  return [
    h('h1', {}, `Drill: ${drill.drill} of ${drill.node}`), h('p', { class: 'row' }, result(drill), drill.result === 'OPEN' && stop()),
    drill.issues.map(issue => h('p', { class: 'banner warn' }, issue)),
    h('dl', {}, Object.entries(facts).filter(([, text]) => text).map(([name, text]) => h('div', {}, h('dt', {}, name), h('dd', {}, text)))),
    drill.vms.length > 0 && [h('h2', {}, 'Guests'), table('Guests', guests, drill.vms.map(vm => row(guests, [vm.id, vm.from, vm.to ?? '–', seconds(vm.recoverySeconds)])))],
    h('h2', {}, 'Timeline'), table('Timeline', moments, drill.timeline.map(m => row(moments, [seconds(m.at), m.text])), 'lines'),
  ];
}
