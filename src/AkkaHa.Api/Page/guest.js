// One guest: where it runs and why, and what can be done with it.

import { cached, get } from './api.js';
import { count, field, h, row, select, show, showNew, state, table, time } from './dom.js';
import { forceBox } from './options.js';
import { button, may, order, sure } from './orders.js';
import { failover, gaps, migration, steady, title } from './indicators.js';
import { failoversIn } from './failovers.js';
import { problemList } from './problems.js';
import { ofGuest } from './rehearsals.js';

export function build(root, id) {
  const head = h('section', {});
  const live = h('section', { 'aria-live': 'polite' });
  const about = h('section', { id: 'about' });
  const rehearsal = h('section', {});
  const showRehearsal = ofGuest(rehearsal, id);
  const why = h('section', {});
  const past = h('section', {});
  const force = forceBox();
  root.append(h('p', {}, h('a', { href: '#/' }, '← All guests')), head, force.element, live, rehearsal, about, why, past);
  let known;
  const [getActivity, getExplained] = [cached('/v1/activity', 0), cached(`/v1/resources/${id}/explain`, 10000)];

  return ({ status }) => Promise.all([showGuest(status), showLive(status), showRehearsal(status)]);

  async function showLive(status) {
    const [activity, explained] = await Promise.all([getActivity(status), getExplained(status)]);
    const guest = status.resources.find(r => r.id === id);
    const own = status.findings.filter(p => guest && [id, guest.node].includes(p.subject));
    const remark = guest?.actual !== 'migrating' && !own.some(p => p.subject === id) && guest?.reason;
    const [moving, protection] = [activity?.migrations.find(m => m.id === id), guest && steady(guest).protection];
    showNew(live, [moving, protection, explained?.protection?.answers, own, remark], ([move, forecast, answers]) => [
      own.length > 0 && problemList(own), remark && h('p', { class: 'banner warn' }, remark),
      move && h('p', {}, migration(move)),
      forecast && h('p', {}, 'If its node fails: ', failover(forecast), forecast.problem && ` (${forecast.problem})`),
      gaps([forecast]), forecast && answers && questions(answers),
    ]);
  }

  async function showGuest(status) {
    const guest = status.resources.find(r => r.id === id);
    if (!guest) { show(head, h('h1', {}, `${id} is not managed by HA`)); show(about); show(why); return; }
    const reason = guest.actual !== 'migrating' && guest.reason;
    const shown = { ...guest, reason, blockers: null, protection: null };
    const now = JSON.stringify([shown, status.stale, status.nodes.map(n => n.condition)]);
    if (now === known) return;
    known = now;
    show(head, h('h1', {}, title(guest)), h('p', {}, state(guest.actual, status.stale && guest.node !== status.answeredBy), guest.node ? ` on ${guest.node}` : '', guest.requested !== guest.actual ? `, requested: ${guest.requested}` : ''),
      actions(guest, status.nodes, force));
    const [explained, events] = await Promise.all([get(`/v1/resources/${id}/explain`).catch(() => null), get(`/v1/history?subject=${encodeURIComponent(id)}&limit=20`).catch(() => [])]);
    const [resource, history] = await Promise.all([
      get(`/v1/resources/${id}`).catch(() => null), get('/v1/history?limit=1000').catch(() => []),
    ]);
    show(about, lastFailover(id, history), resource && settings(resource.guest));
    if (explained) show(why, explanation(explained));
    show(past, h('h2', {}, 'History'), events.length === 0 ? h('p', {}, 'No events.')
      : h('ul', { class: 'events' }, events.reverse().map(e => h('li', {}, h('time', { datetime: e.at }, time(e.at)), ' ', e.text, e.by && ` (${e.by})`))));
  }
}

function actions(guest, nodes, force) {
  const path = `/v1/resources/${guest.id}`;
  const to = select('target', nodes.filter(n => n.condition === 'online' && n.name !== guest.node).map(n => n.name));
  const set = (requested, text) => () => order(`${text} of ${guest.id} requested`, 'PUT', `${path}/state`, { requested, ...force.body() });
  const move = () => ({ target: to.value, ...force.body() });
  return may('operator') && h('div', { class: 'row actions' },
    guest.requested !== 'started' && button('start', 'Start', 'operator', set('started', 'Start')),
    guest.requested === 'started' && button('stop', 'Stop', 'operator', async () => await sure(`Shut ${title(guest)} down?`, 'Stop') && set('stopped', 'Shutdown')()),
    guest.requested !== 'ignored' && button('ignore', 'Ignore', 'operator', set('ignored', 'Ignoring')),
    guest.actual === 'error' && button('clear', 'Retry', 'operator', () => order(`Retry of ${guest.id} requested`, 'POST', `${path}/clear`)),
    guest.actual === 'started' && to.options.length > 0 && h('span', { class: 'row' }, field('Target', to),
      button('migrate', 'Migrate', 'operator',
        () => order(`Migration of ${guest.id} to ${to.value} started`, 'POST', `${path}/migrate`, move())),
      button('relocate', 'Relocate', 'operator', async () => await sure(`Stop ${title(guest)} and start it on ${to.value}?`, 'Relocate')
        && order(`Relocation of ${guest.id} to ${to.value} started`, 'POST', `${path}/relocate`, move()))),
    may('admin') && h('a', { class: 'button', id: 'edit', href: `#/edit/${guest.id}` }, 'Edit'),
    button('remove', 'Remove from HA', 'admin', async () => {
      if (await sure(`Remove ${title(guest)} from HA? It keeps running, but will not fail over.`, 'Remove')
        && await order(`${guest.id} removed`, 'DELETE', path)) location.hash = '#/';
    }, 'danger'),
    guest.actual === 'started' && h('small', {},
      'Migrate moves it while it keeps running. Relocate shuts it down, and boots it on the target.'));
}

function lastFailover(id, history) {
  const failover = failoversIn(history).findLast(each => each.recovered.some(start => start.subject === id));
  return failover && h('p', {}, `Last failover: ${time(failover.began)}, from ${failover.node}: ${failover.lost.text}`);
}

function settings(guest) {
  const rows = {
    Size: `${guest.memoryMib} MiB, ${count(guest.cpus, 'CPU')}`,
    Disks: guest.disks.map(disk => [`${disk.storage}: ${disk.path}`, h('br')]),
    Priority: `${guest.priority ?? 0}${guest.expendable ? ', expendable' : ''}`,
    Group: guest.group ?? 'any node',
    'If it fails': `${count(guest.maxRestart, 'restart')} in place, then ${count(guest.maxRelocate, 'other node')}`,
    'If its storage fails': guest.onStorageFailure,
    'If it does not stop': guest.onStopFailure,
    'If it shuts down': guest.onShutdown,
    'Health check': guest.health?.kind ?? 'none',
  };
  const known = Object.entries(rows).filter(([, value]) => value);
  return [h('h2', {}, 'Settings'), h('dl', { class: 'settings' }, known.map(([name, value]) => [h('dt', {}, name), h('dd', {}, value)]))];
}

function questions(answers) {
  const columns = ['Question', 'OK', 'Answer', 'Evidence'];
  const marks = { protected: 'yes', unprotected: 'no' };
  return table('What its protection rests on', columns, answers.map(a => row(columns, [
    a.question, state(marks[a.state] ?? a.state), a.text, a.ageSeconds === null ? 'none' : `${a.ageSeconds} s old`,
  ])));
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
