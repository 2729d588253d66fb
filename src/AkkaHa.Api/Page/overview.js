// The cluster's state, its problems, and whether each guest can fail over.

import { cached } from './api.js';
import { condition, count, h, pager, row, showNew, state, table } from './dom.js';
import { failover, migration, runningByNode, runs, usage, verdict } from './indicators.js';
import { may } from './orders.js';
import { needsAttention, problemList } from './problems.js';

const mostProblems = 10;
let filter = '';

export function build(root) {
  const head = h('section', { 'aria-live': 'polite' });
  const nodes = h('section', { class: 'cards', 'aria-label': 'Nodes' });
  const list = h('section', { class: 'guests' });
  const pages = pager(50, render);
  const search = h('input', {
    id: 'search', type: 'search', placeholder: 'ID, name, node, state, unprotected', 'aria-label': 'Filter guests', value: filter,
    oninput: () => { filter = search.value; pages.go(0); },
  });
  const add = may('admin') && h('a', { class: 'button', href: '#/add' }, 'Add');
  root.append(head, nodes, h('div', { class: 'row' }, h('h2', {}, 'Guests'), search, add), list);
  const [getActivity, getProtection] = [cached('/v1/activity', 0), cached('/v1/protection', 10000)];
  const getProblems = cached('/v1/problems', 0);
  let status, problems, activity, protection;

  return async function update(news) {
    problems = await getProblems(news.status);
    status = news.status;
    render();
    [activity, protection] = await Promise.all([getActivity(status), getProtection(status)]);
    render();
  };

  function render() {
    if (!status) return;
    const running = runningByNode(status);
    const total = status.resources.filter(runs).length;
    const summary = verdict(protection);
    showNew(head, [problems, total, status.nodes, status.waitsFor, summary?.textContent],
      () => [headline(status, problems, total), summary]);
    showNew(nodes, status.nodes.map(n => [n, running.get(n.name) ?? 0, activity?.nodes.find(u => u.node === n.name)]),
      all => all.map(card));
    renderGuests();
  }

  function renderGuests() {
    const targets = new Map(protection?.map(p => [p.id, p]));
    const words = filter.toLowerCase().split(/\s+/).filter(Boolean);
    const text = r => `${r.id} ${r.name} ${r.node ?? ''} ${r.actual} ${targets.get(r.id)?.problem ? 'unprotected' : ''}`;
    const matching = status.resources.filter(r => words.every(word => text(r).toLowerCase().includes(word)));
    const visible = pages.slice(matching).map(r => [r, targets.get(r.id), activity?.migrations.find(m => m.id === r.id)]);
    const columns = ['Guest', 'ID', 'State', 'Node', 'Failover', 'Details'];
    const empty = status.resources.length > 0 ? 'No guest matches.' : 'No guests are managed yet.';
    showNew(list, [visible, matching.length, status.stale, empty], () => matching.length === 0 ? h('p', {}, empty) : [
      table('Guests', columns, visible.map(([r, target, move]) => row(columns, [
        h('a', { id: `guest-${r.id}`, href: `#/guest/${r.id}` }, r.name || r.id), r.name && r.id,
        state(r.actual, status.stale && r.node !== status.answeredBy), r.node ?? '–', failover(target),
        move ? migration(move) : r.reason || target?.problem,
      ])), 'brief'),
      pages.controls(),
    ]);
  }
}

function headline(status, problems, running) {
  if (!problems) return h('h1', { class: 'bad' }, 'Problems are unknown: the node did not answer.');
  const online = status.nodes.filter(n => n.condition === 'online').length;
  const found = problems.filter(needsAttention);
  const more = [...found.slice(mostProblems), ...problems.filter(p => !needsAttention(p))];
  return [
    status.stale && h('p', { class: 'banner warn' }, `Last known state from ${status.answeredBy}: ${status.waitsFor}.`),
    found.length === 0
      ? h('h1', {}, `${count(running, 'guest')} running on ${count(online, 'node')}`)
      : [h('h1', { class: 'bad' }, count(found.length, 'problem')), problemList(found.slice(0, mostProblems))],
    more.length > 0 && h('details', {},
      h('summary', {}, `${more.length} ${found.length > mostProblems ? 'more' : 'muted or minor'}`), problemList(more)),
  ];
}

function card([node, running, load]) {
  return h('a', { class: 'card', id: `node-${node.name}`, href: '#/nodes' },
    h('strong', {}, node.name), condition(node),
    h('span', {}, node.condition === 'arbiter' ? 'votes only' : `${count(running, 'guest')}${node.crm ? ', CRM' : ''}`),
    node.reachable && load && usage(load), node.reason && h('small', {}, node.reason));
}
