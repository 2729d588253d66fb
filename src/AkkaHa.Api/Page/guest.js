// One guest: where it runs and why, and what can be done with it.

import { cached, get } from './api.js';
import { field, h, row, select, show, showNew, state, table, time } from './dom.js';
import { button, may, order, sure } from './orders.js';
import { failover, migration, title } from './indicators.js';

export function build(root, id) {
  const head = h('section', {});
  const live = h('section', { 'aria-live': 'polite' });
  const why = h('section', {});
  const past = h('section', {});
  root.append(h('p', {}, h('a', { href: '#/' }, '← All guests')), head, live, why, past);
  let known;
  const [getActivity, getProtection] = [cached('/v1/activity', 0), cached('/v1/protection', 10000)];

  return ({ status }) => Promise.all([showGuest(status), showLive(status)]);

  async function showLive(status) {
    const [activity, protection] = await Promise.all([getActivity(status), getProtection(status)]);
    showNew(live, [activity?.migrations.find(m => m.id === id), protection?.find(p => p.id === id)], ([move, forecast]) => [
      move && h('p', {}, migration(move)),
      forecast && h('p', {}, 'If its node fails: ', failover(forecast), forecast.problem && ` (${forecast.problem})`),
    ]);
  }

  async function showGuest(status) {
    const guest = status.resources.find(r => r.id === id);
    if (!guest) { show(head, h('h1', {}, `${id} is not managed by HA`)); show(why); return; }
    const reason = guest.actual !== 'migrating' && guest.reason;
    const now = JSON.stringify([{ ...guest, reason }, status.stale, status.nodes.map(n => n.condition)]);
    if (now === known) return;
    known = now;
    show(head, h('h1', {}, title(guest)), h('p', {}, state(guest.actual, status.stale && guest.node !== status.answeredBy), guest.node ? ` on ${guest.node}` : '', guest.requested !== guest.actual ? `, requested: ${guest.requested}` : ''),
      reason && h('p', { class: 'banner warn' }, guest.reason), actions(guest, status.nodes));
    const [explained, events] = await Promise.all([get(`/v1/resources/${id}/explain`).catch(() => null), get(`/v1/history?subject=${encodeURIComponent(id)}&limit=20`).catch(() => [])]);
    if (explained) show(why, explanation(explained));
    show(past, h('h2', {}, 'History'), events.length === 0 ? h('p', {}, 'No events.')
      : h('ul', { class: 'events' }, events.reverse().map(e => h('li', {}, h('time', { datetime: e.at }, time(e.at)), ' ', e.text, e.by && ` (${e.by})`))));
  }
}

function actions(guest, nodes) {
  const path = `/v1/resources/${guest.id}`;
  const to = select('target', nodes.filter(n => n.condition === 'online' && n.name !== guest.node).map(n => n.name));
  const set = (requested, text) => () => order(`${text} of ${guest.id} requested`, 'PUT', `${path}/state`, { requested });
  return may('operator') && h('div', { class: 'row actions' },
    guest.requested !== 'started' && button('start', 'Start', 'operator', set('started', 'Start')),
    guest.requested === 'started' && button('stop', 'Stop', 'operator', async () => await sure(`Shut ${title(guest)} down?`, 'Stop') && set('stopped', 'Shutdown')()),
    guest.requested !== 'ignored' && button('ignore', 'Ignore', 'operator', set('ignored', 'Ignoring')),
    guest.actual === 'error' && button('clear', 'Retry', 'operator', () => order(`Retry of ${guest.id} requested`, 'POST', `${path}/clear`)),
    guest.actual === 'started' && to.options.length > 0 && h('span', { class: 'row' }, field('Target', to),
      button('migrate', 'Migrate', 'operator', () => order(`Migration of ${guest.id} to ${to.value} started`, 'POST', `${path}/migrate`, { target: to.value })),
      button('relocate', 'Relocate', 'operator', async () => await sure(`Stop ${title(guest)} and start it on ${to.value}?`, 'Relocate')
        && order(`Relocation of ${guest.id} to ${to.value} started`, 'POST', `${path}/relocate`, { target: to.value }))),
    may('admin') && h('a', { class: 'button', id: 'edit', href: `#/edit/${guest.id}` }, 'Edit'),
    button('remove', 'Remove from HA', 'admin', async () => {
      if (await sure(`Remove ${title(guest)} from HA? It keeps running, but will not fail over.`, 'Remove')
        && await order(`${guest.id} removed`, 'DELETE', path)) location.hash = '#/';
    }, 'danger'));
}

function explanation(explained) {
  const columns = ['Node', 'Priority', 'Other guests', 'Free memory', 'Excluded because'];
  return [
    h('h2', {}, 'Placement'), h('p', {}, explained.why), explained.rules.length > 0 && h('ul', {}, explained.rules.map(r => h('li', {}, r))),
    table('Nodes for this guest', columns, explained.nodes.map(n => row(columns, [
      `${n.node}${n.current ? ' (current)' : ''}${n.chosen ? ' (best)' : ''}`, n.priority ?? '–', n.running, `${n.freeMemoryMib} MiB`, n.refusal,
    ]))),
  ];
}
