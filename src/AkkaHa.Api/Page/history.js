// What happened, newest first, and how long each step of a failover took.

import { get } from './api.js';
import { count, h, pager, row, show, table, time } from './dom.js';
import { failoversIn, isDrill, timeline } from './failovers.js';
import { named } from './names.js';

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
    const drills = await get('/v1/drills').catch(() => []);
    show(failovers, failoversIn(loaded).reverse().slice(0, 5).map(failover => drawn(failover, isDrill(failover, drills, loaded))));
    events = loaded.reverse();
    render();
  }

  function render() {
    const columns = ['Time', 'Event', 'User'];
    const rows = pages.slice(events)
      .map(e => row(columns, [h('time', { datetime: e.at }, time(e.at)), named(e.text), e.by]));
    const older = h('button', { type: 'button', onclick: () => { limit += 1000; load(); } }, 'Load older events');
    show(list, rows.length === 0 ? h('p', {}, 'No events yet.') : table('Events', columns, rows, 'lines'), pages.controls(),
      events.length === limit && limit < mostEvents && older);
  }
}

function drawn(failover, wasDrill) {
  const { node, isOrdered, began } = failover;
  const [steps, guests] = [timeline(failover), failover.proven && failover.recovered.length];
  const end = steps.at(-1)[1];
  const whole = Math.max(end - began, 1);
  const what = wasDrill ? `Drill on ${node}` : `${node} ${isOrdered ? 'was powered off' : 'failed'}`;
  const outcome = guests ? `${count(guests, 'guest')} recovered in` : guests === 0 ? 'fenced after' : 'so far';
  let last = began;
  return h('figure', { class: 'failover' },
    h('figcaption', {}, `${what} ${time(began)}: ${outcome} ${((end - began) / 1000).toFixed(1)} s`),
    steps.map(([name, at]) => {
      const bar = h('div', { class: 'step' }, h('span', { class: 'bar', left: `${60 * (last - began) / whole}%`, width: `${Math.max(60 * (at - last) / whole, 0.5)}%` }), h('span', {}, `${name} +${((at - last) / 1000).toFixed(1)} s`));
      last = at;
      return bar;
    }));
}
