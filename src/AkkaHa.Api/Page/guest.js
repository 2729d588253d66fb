// One guest: where it runs and why, and what can be done with it.

import { cached, get } from './api.js';
import { definitions, field, h, row, select, showNew, state, table, time, warning } from './dom.js';
import { nameList, named, titleOf } from './names.js';
import { forceBox } from './options.js';
import { button, forcible, may, order, sure } from './orders.js';
import { failover, gaps, migration, steady } from './indicators.js';
import { isGap } from './history.js';
import { lastOutage } from './outages.js';
import { problemList } from './problems.js';
import { ofGuest } from './rehearsals.js';
import { describeSettings } from './settings.js';

export function build(root, id) {
  const [head, rehearsal, why, past] = [1, 2, 3, 4].map(() => h('section', {}));
  const live = h('section', { 'aria-live': 'polite' });
  const about = h('section', { id: 'about' });
  const showRehearsal = ofGuest(rehearsal, id);
  const force = forceBox();
  root.append(h('p', {}, h('a', { href: '#/' }, '← All guests')), head, force.element, live, rehearsal, about, why, past);
  const [getActivity, getExplained] = [cached('/v1/activity', 0), cached(`/v1/resources/${id}/explain`, 10000)];
  const getResource = cached(`/v1/resources/${id}`, 10000);
  const getEvents = cached(`/v1/history?gaps=true&subject=${encodeURIComponent(id)}&limit=20`, 5000);
  const getOutages = cached('/v1/outages', 10000);

  return ({ status }) => {
    showHead(status);
    return Promise.all([showLive, showAbout, showPast, showRehearsal, force.follow].map(part => part(status)));
  };

  async function showLive(status) {
    const [activity, explained] = await Promise.all([getActivity(status), getExplained(status)]);
    const guest = status.resources.find(r => r.id === id);
    const own = status.findings.filter(p => guest && [id, guest.node].includes(p.subject));
    const remark = guest?.actual !== 'migrating' && !own.some(p => p.subject === id) && guest?.reason;
    const [moving, protection] = [activity?.migrations.find(m => m.id === id), guest && steady(guest).protection];
    showNew(live, [moving, protection, explained?.protection?.answers, own, remark], ([move, forecast, answers]) => [
      own.length > 0 && problemList(own), remark && h('p', { class: 'banner warn' }, named(remark)),
      move && h('p', {}, migration(move)),
      forecast && h('p', {}, 'If its node fails: ', failover(forecast),
        forecast.problem && ` (${named(forecast.problem)})`),
      gaps([forecast]), forecast && answers && questions(answers),
    ]);
    showNew(why, explained && { ...explained, protection: null }, () => explained && explanation(explained));
  }

  function showHead({ resources, nodes, stale, answeredBy }) {
    const guest = resources.find(r => r.id === id);
    if (!guest) return showNew(head, null, () => h('h1', {}, `${id} is not managed by HA`));
    const { actual, requested, node } = guest;
    const targets = nodes.filter(n => n.condition === 'online' && n.reachable && n.name !== node).map(n => n.name);
    showNew(head, [actual, requested, node, stale && node !== answeredBy, targets], ([, , , isOld]) => [
      h('h1', {}, titleOf(id)),
      h('p', {}, state(actual, isOld), node && ` on ${node}`, requested !== actual && `, requested: ${requested}`),
      may('operator') && actions(guest, targets, force),
    ]);
  }

  async function showAbout(status) {
    const [resource, outages] = await Promise.all([getResource(status), getOutages(status)]);
    showNew(about, [resource?.guest, lastOutage(id, outages ?? [])],
      ([guest, last]) => [last && h('p', {}, last), guest && settings(guest)]);
  }

  async function showPast(status) {
    const item = e => h('li', {}, h('time', { datetime: e.at }, time(e.at)), ' ', named(e.text), e.by && ` (${e.by})`);
    const all = await getEvents(status);
    const events = all?.filter(e => !isGap(e)).reverse() ?? [];
    const missing = all?.filter(isGap).map(gap => gap.text) ?? [`The events are missing: ${getEvents.error}`];
    showNew(past, [events, missing], () => [h('h2', {}, 'History'), missing.map(warning),
      events.length === 0 ? all && h('p', {}, 'No events.') : h('ul', { class: 'events' }, events.map(item))]);
  }
}

function actions({ id, actual, requested }, targets, force) {
  const path = `/v1/resources/${id}`;
  const to = select('target', targets);
  const command = (text, method, action, body) => forcible(force.isSet(), (isForced, offers) =>
    order(text, method, `${path}/${action}`, { ...body, force: isForced }, offers));
  const request = (text, body) => command(`${text} of ${titleOf(id)} requested`, 'PUT', 'state', body);
  const move = (text, action, target) =>
    command(`${text} of ${titleOf(id)} to ${target} started`, 'POST', action, { target });

  // Asks for an optional time with the confirmation.
  async function confirmed(question, label, hint, act) {
    const limit = h('input', { id: 'limit', type: 'number', min: '0', step: 'any' });
    const details = field(hint, limit, 'optional');
    if (await sure(question, label, { details })) await act(limit.value === '' ? null : Number(limit.value));
  }
  const stop = () => confirmed(`Shut ${titleOf(id)} down?`, 'Stop', 'Kill it after (s)',
    stopWithinSeconds => request('Shutdown', { requested: 'stopped', stopWithinSeconds }));
  const ignore = () => confirmed(`Leave ${titleOf(id)} alone? It will not fail over.`, 'Ignore', 'For (hours)',
    hours => request('Ignoring', { requested: 'ignored', forSeconds: hours && 3600 * hours }));
  async function relocate() {
    const target = to.value;
    const question = `Stop ${titleOf(id)} and start it on ${target}?`;
    if (await sure(question, 'Relocate')) await move('Relocation', 'relocate', target);
  }

  const power = requested === 'started' ? button('stop', 'Stop', 'operator', stop)
    : button('start', 'Start', 'operator', () => request('Start', { requested: 'started' }));
  power.dataset.slot = 'power';
  const restart = async () => await sure(`Shut ${titleOf(id)} down, and start it again?`, 'Restart')
    && order(`Restart of ${titleOf(id)} requested`, 'POST', `${path}/restart`);
  const retry = () => order(`Retry of ${titleOf(id)} requested`, 'POST', `${path}/clear`);
  return h('div', { class: 'row actions' },
    power,
    requested === 'started' && actual === 'started' && button('restart', 'Restart', 'operator', restart),
    requested !== 'ignored' && button('ignore', 'Ignore', 'operator', ignore),
    actual === 'error' && button('clear', 'Retry', 'operator', retry),
    actual === 'recovery' && targets.length > 0 && h('span', { class: 'row' }, field('Target', to),
      button('start-anyway', 'Start anyway', 'operator', () => startAnyway(id, to.value))),
    actual === 'started' && targets.length > 0 && h('span', { class: 'row' }, field('Target', to),
      button('migrate', 'Migrate', 'operator', () => move('Migration', 'migrate', to.value)),
      button('relocate', 'Relocate', 'operator', relocate)),
    may('admin') && h('a', { class: 'button', id: 'edit', href: `#/edit/${id}` }, 'Edit'),
    button('remove', 'Remove from HA', 'admin', () => remove(id), 'danger'),
    actual === 'started' && targets.length > 0 && h('small', {},
      'Migrate moves it while it keeps running. Relocate shuts it down, and boots it on the target.'));
}

// Without force, the refusal says what the start would accept.
function startAnyway(id, target) {
  const start = (force, offers) => order(`Start of ${titleOf(id)} on ${target} requested`, 'POST',
    `/v1/resources/${id}/relocate`, { target, force }, offers);
  return start(false, { '--force': ['Accept and start', () => start(true)] });
}

// References are purged only if the dialog has listed them.
async function remove(id) {
  const [rules, dependents] = await Promise.all([get('/v1/affinity'), get(`/v1/definitions?after=${id}`)]);
  const effects = [
    ...Object.entries(rules).filter(([, rule]) => rule.resources.includes(id))
      .map(([name, rule]) => rule.resources.length > 2 ? `It leaves rule ${name}.` : `Rule ${name} is removed.`),
    ...dependents.length > 0 ? [`No longer started after it: ${nameList(dependents.map(each => each.id))}.`] : [],
  ];
  const purge = effects.length > 0;
  const details = purge && h('ul', {}, effects.map(effect => h('li', {}, effect)));
  const question = `Remove ${titleOf(id)} from HA? It keeps running, but will not fail over.`;
  if (!await sure(question, purge ? 'Remove with its references' : 'Remove', { details })) return;
  const offers = { '--purge': ['Remove with its references', () => remove(id)] };
  const path = `/v1/resources/${id}?purge=${purge}`;
  if (await order(`${titleOf(id)} removed`, 'DELETE', path, {}, offers)) location.hash = '#/';
}

function settings(guest) {
  const [[, common], ...others] = describeSettings(guest);
  const disks = guest.disks.map(disk => ['Disk', `${disk.storage}: ${disk.path}`]);
  const section = ([title, rows]) => rows.length > 0 && h('div', {}, h('h3', {}, title), definitions(rows));
  return [h('h2', {}, 'Settings'), definitions([...common, ...disks]),
    h('details', {}, h('summary', {}, 'Policies'), h('div', { class: 'columns' }, others.map(section)))];
}

function questions(answers) {
  const columns = ['Question', 'OK', 'Answer', 'Evidence'];
  const marks = { protected: 'yes', unprotected: 'no' };
  return table('What its protection rests on', columns, answers.map(a => row(columns, [
    a.question, state(marks[a.state] ?? a.state), named(a.text),
    a.ageSeconds === null ? 'none' : `${a.ageSeconds} s old`,
  ])));
}

function explanation(explained) {
  const columns = ['Node', 'Priority', 'Other guests', 'Free memory', 'Excluded because'];
  return [
    h('h2', {}, 'Placement'), h('p', {}, named(explained.why)),
    explained.rules.length > 0 && h('ul', {}, explained.rules.map(r => h('li', {}, named(r)))),
    table('Nodes for this guest', columns, explained.nodes.map(n => row(columns, [
      `${n.node}${n.current ? ' (current)' : ''}${n.chosen ? ' (best)' : ''}`, n.priority ?? '–', n.running,
      `${n.freeMemoryMib} MiB`, named(n.refusal),
    ]))),
  ];
}
