// The cluster's state, its problems, and whether each guest can fail over.

import { cached } from './api.js';
import { condition, count, h, showNew } from './dom.js';
import * as guests from './guests.js';
import { incident, incidentsIn, waitingIn } from './incident.js';
import { runningByNode, runs, unmanagedGuests, usage, verdict } from './indicators.js';
import { named } from './names.js';
import { may } from './orders.js';
import { needsAttention, problemList } from './problems.js';

const [mostProblems, mostNames] = [10, 3];

export function build(root) {
  const [head, others] = [h('section', { 'aria-live': 'polite' }), h('section', { id: 'unmanaged' })];
  const nodes = h('section', { class: 'cards', 'aria-label': 'Nodes' });
  root.append(head, others, nodes);
  const showGuests = guests.build(root);
  const getActivity = cached('/v1/activity', 0);
  const getUnmanaged = unmanagedGuests();
  let status, problems, incidents, activity;

  return async function update(news) {
    [status, problems, incidents] = [news.status, news.status.findings, incidentsIn(news.status)];
    render();
    activity = await getActivity(status);
    render();
  };

  function render() {
    const [running, unmanaged] = [runningByNode(status), getUnmanaged(status, render) ?? []];
    const total = status.resources.filter(runs).length;
    // While guests come back, a forecast says nothing about them.
    const summary = incidents.every(each => waitingIn(each).length === 0) && verdict(status);
    showNew(head, [problems, total, status.nodes, status.waitsFor, summary?.textContent, incidents],
      () => [incidents.length > 0 ? outage(incidents, problems) : headline(status, problems, total), summary]);
    showNew(others, unmanaged.map(guest => guest.name), names => names.length > 0 && unmanagedLine(names));
    others.hidden = incidents.length > 0;
    nodes.classList.toggle('compact', incidents.length > 0);
    const cards = status.nodes.map(node => ({
      node, running: running.get(node.name) ?? 0, load: activity?.nodes.find(u => u.node === node.name),
      unmanaged: unmanaged.filter(guest => guest.node === node.name).length,
    }));
    showNew(nodes, cards, all => all.map(card));
    showGuests({ status, activity });
  }
}

function headline(status, problems, running) {
  const online = status.nodes.filter(n => n.condition === 'online').length;
  const found = problems.filter(needsAttention);
  const more = [...found.slice(mostProblems), ...problems.filter(p => !needsAttention(p))];
  return [
    status.stale && h('p', { class: 'banner warn' }, `Last known state from ${status.answeredBy}: ${status.waitsFor}.`),
    found.length === 0
      ? h('h1', { class: 'claim' }, `${count(running, 'guest')} running on ${count(online, 'node')}`)
      : [h('h1', { class: 'bad' }, count(found.length, 'problem')), problemList(found.slice(0, mostProblems))],
    more.length > 0 && folded(`${more.length} ${found.length > mostProblems ? 'more' : 'muted or minor'}`, more),
  ];
}

// The incidents stand for the problems that a failover always brings.
function outage(incidents, problems) {
  const waiting = new Set(incidents.flatMap(waitingIn).map(guest => guest.id));
  const isOfHost = p => incidents.some(({ node }) => [p.subject, p.node].includes(node.name));
  const isTold = p => ['node-down', 'guest-down'].includes(p.kind) && (waiting.has(p.subject) || isOfHost(p));
  const isApart = p => needsAttention(p) && p.severity === 'critical' && !isTold(p);
  const apart = problems.filter(isApart).slice(0, mostProblems);
  const more = problems.filter(p => !apart.includes(p));
  return [incidents.map(incident), apart.length > 0 && problemList(apart), folded(`Details: ${count(more.length, 'problem')}`, more)];
}

const folded = (title, problems) => h('details', {}, h('summary', { id: 'more' }, title), problemList(problems));

function unmanagedLine(names) {
  const listed = names.slice(0, mostNames).join(', ') + (names.length > mostNames ? ', …' : '');
  return h('p', { class: 'row' }, `${count(names.length, 'unmanaged guest')} will not fail over: ${listed}`,
    may('admin') && h('a', { class: 'button', id: 'add-unmanaged', href: '#/add' }, 'Add to HA'));
}

function card({ node, running, load, unmanaged }) {
  const facts = [count(running, 'guest'), unmanaged > 0 && `${unmanaged} unmanaged`, node.crm && 'CRM'];
  return h('a', { class: 'card', id: `node-${node.name}`, href: '#/nodes' },
    h('strong', {}, node.name), node.zone && h('small', {}, `zone ${node.zone}`), condition(node),
    h('span', {}, node.condition === 'arbiter' ? 'votes only' : facts.filter(Boolean).join(', ')),
    node.reachable && load && usage(load), node.reason && h('small', {}, named(node.reason)));
}
