// What happened, newest first: the outages, and all events.

import { cached } from './api.js';
import { h, pager, row, showNew, table, time, warning } from './dom.js';
import { named } from './names.js';
import { outageCard } from './outages.js';

const [someEvents, mostEvents] = [1000, 10000];
const loader = limit => cached(`/v1/history?gaps=true&limit=${limit}`, 0);

// Such an entry says which node's events may be missing.
export const isGap = event => event.kind === 'history-gap';

export function build(root) {
  const [outages, list] = [h('section', { id: 'outages' }), h('section', { id: 'events' })];
  root.append(h('h1', {}, 'History'), outages, h('h2', {}, 'All events'), list);
  const [outagePages, eventPages] = [pager(3, showOutages, 'outages'), pager(20, showEvents)];
  const getOutages = cached('/v1/outages', 10000);
  let [limit, getEvents] = [someEvents, loader(someEvents)];
  let status, events, gaps;

  return news => {
    ({ status } = news);
    // New events would shift the page that is being read.
    return Promise.all([showOutages(), eventPages.isFirst() && loadEvents()]);
  };

  async function showOutages() {
    const all = await getOutages(status);
    showNew(outages, all ? [outagePages.slice(all), all.length] : [], ([some]) => some
      ? [some.map(outageCard), outagePages.controls()] : warning(`The outages are missing: ${getOutages.error}`));
  }

  async function loadEvents() {
    const all = await getEvents(status);
    [events, gaps] = [all?.filter(e => !isGap(e)).reverse(), all?.filter(isGap).map(gap => gap.text)];
    showEvents();
  }

  function loadOlder() {
    limit += someEvents;
    getEvents = loader(limit);
    loadEvents();
  }

  function showEvents() {
    if (!events) return showNew(list, getEvents.error, error => warning(`The events are missing: ${error}`));
    const columns = ['Time', 'Event', 'User'];
    const line = e => row(columns, [h('time', { datetime: e.at }, time(e.at)), named(e.text), e.by]);
    const hasOlder = events.length >= limit && limit < mostEvents;
    showNew(list, [eventPages.slice(events), events.length, gaps], ([some]) => [
      gaps.map(warning),
      some.length === 0 ? h('p', {}, 'No events yet.') : table('Events', columns, some.map(line), 'lines'),
      eventPages.controls(), hasOlder && h('button', { type: 'button', onclick: loadOlder }, 'Load older events'),
    ]);
  }
}
