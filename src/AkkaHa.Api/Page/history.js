// What happened, newest first, and how long each step of a failover took.

import { get } from './api.js';
import { count, h, pager, row, show, table, time } from './dom.js';

const mostEvents = 10000;

export function build(root) {
  const failovers = h('section', {});
  const list = h('section', {});
  root.append(h('h1', {}, 'History'), failovers, h('h2', {}, 'All events'), list);
  const pages = pager(20, render);
  let [events, limit] = [null, 1000];

  // New events would shift the page that is being read.
  return () => pages.isFirst() && load();

  async function load() {
    const loaded = await get(`/v1/history?limit=${limit}`).catch(() => null);
    if (!loaded || (loaded.length === events?.length && loaded.at(-1)?.at === events[0]?.at)) return;
    show(failovers, [...found(loaded)].reverse().slice(0, 5).map(drawn));
    events = loaded.reverse();
    render();
  }

  function render() {
    const columns = ['Time', 'Event', 'User'];
    const rows = pages.slice(events).map(e => row(columns, [h('time', { datetime: e.at }, time(e.at)), e.text, e.by]));
    const older = h('button', { type: 'button', onclick: () => { limit += 1000; load(); } }, 'Load older events');
    show(list, rows.length === 0 ? h('p', {}, 'No events yet.') : table('Events', columns, rows, 'lines'), pages.controls(),
      events.length === limit && limit < mostEvents && older);
  }
}

// A failover lasts from when a node becomes unreachable, or is ordered off, until its last recovered guest runs.
function* found(events) {
  const at = e => new Date(e.at).getTime();
  for (const lost of events.filter(e => e.kind === 'node-lost' || (e.kind === 'fence-power-ordered' && e.text.startsWith(`${e.subject} is to be switched off`)))) {
    const node = lost.subject;
    const silent = events.findLast(e => e.kind === 'node-unreachable' && e.subject === node && at(e) <= at(lost) && at(lost) - at(e) < 60000) ?? lost;
    const proven = events.find(e => e.kind === 'fence-confirmed' && e.subject === node && at(e) >= at(lost));
    const isOrdered = lost.kind !== 'node-lost';
    if (!proven) { yield { node, isOrdered, began: at(silent), steps: [['detected', at(lost)]] }; continue; }
    const back = recovered(events, node, events.indexOf(lost), events.indexOf(proven)).map(at);
    yield { node, isOrdered, began: at(silent), guests: back.length, steps: [...(isOrdered ? [] : [['detected', at(lost)]]), ['fenced', at(proven)], ...(back.length > 0 ? [['guests started', Math.max(...back)]] : [])] };
  }
}

// The first start elsewhere of each guest that was on the lost node. A start that follows an operator's command for the
// guest does not count as a recovery.
function recovered(events, node, lost, proven) {
  const homes = new Map(events.slice(0, lost).filter(e => ends.includes(e.kind) || places.includes(e.kind)).map(e => [e.subject, place(e)]));
  const since = events.slice(proven + 1).filter(e => [...places, ...ends, 'operator-command'].includes(e.kind));
  // The node of a guest that started before the oldest event is unknown. If it is placed soon after the proof, assume
  // that it was on the lost node.
  const wasThere = first => homes.has(first.subject) ? homes.get(first.subject) === node : new Date(first.at) - new Date(events[proven].at) < 60000;
  return [...new Set(since.map(e => e.subject))].map(subject => since.filter(e => e.subject === subject)).filter(([first]) => first.kind === 'resource-placed' && wasThere(first))
    .map(steps => steps.find(e => e.kind === 'resource-started' || e.kind === 'operator-command'))
    .filter(e => e?.kind === 'resource-started' && place(e) !== node);
}

const places = ['resource-placed', 'resource-started', 'resource-adopted', 'resource-handed-over'];
const ends = ['resource-released', 'resource-error'];
const place = e => places.includes(e.kind) ? e.text.match(/ (?:on|to) ([\w-]+)/)?.[1] : undefined;

function drawn({ node, isOrdered, began, steps, guests }) {
  const end = steps.at(-1)[1];
  const whole = Math.max(end - began, 1);
  let last = began;
  return h('figure', { class: 'failover' },
    h('figcaption', {}, `${node} ${isOrdered ? 'was powered off' : 'failed'} ${time(began)}: ${guests ? `${count(guests, 'guest')} recovered in` : guests === 0 ? 'fenced after' : 'so far'} ${((end - began) / 1000).toFixed(1)} s`),
    steps.map(([name, at]) => {
      const bar = h('div', { class: 'step' }, h('span', { class: 'bar', left: `${60 * (last - began) / whole}%`, width: `${Math.max(60 * (at - last) / whole, 0.5)}%` }), h('span', {}, `${name} +${((at - last) / 1000).toFixed(1)} s`));
      last = at;
      return bar;
    }));
}
