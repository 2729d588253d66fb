// Previews what would happen if a node failed now.

import { get } from './api.js';
import { count, h, show } from './dom.js';
import { gaps } from './indicators.js';

export function build(root) {
  const choice = h('div', { class: 'row', role: 'group', 'aria-label': 'Node that fails' });
  const drawn = h('section', { 'aria-live': 'polite' });
  root.append(h('h1', {}, 'What if …'), h('p', {}, 'Choose a node to simulate its failure. Nothing is changed.'), choice, drawn);
  let chosen;
  let [status, names, known] = [];

  return function update(news) {
    ({ status } = news);
    const [nodes, now] = [status.nodes.map(n => n.name), basis(status)];
    const button = n => h('button', { type: 'button', id: `fail-${n}`, onclick: () => fail(n) }, `${n} fails`);
    if (nodes.join() !== names) show(choice, nodes.map(button));
    if (now !== known && nodes.length > 0) fail(chosen ?? nodes[0]);
    [names, known] = [nodes.join(), now];
  };

  async function fail(node) {
    chosen = node;
    for (const button of choice.children) button.setAttribute('aria-pressed', String(button.id === `fail-${node}`));
    try {
      const plan = await get(`/v1/plan?fail=${encodeURIComponent(node)}`);
      if (chosen !== node) return;
      const displaced = new Set(plan.resources.flatMap(r => r.protection.displaces ?? []));
      show(drawn, verdict(node, plan), gaps(plan.resources.map(r => r.protection)),
        displaced.size > 0 && h('p', { class: 'banner warn' }, `These expendable guests would be shut down: ${[...displaced].join(', ')}.`),
        h('div', { class: 'cards' }, status.nodes.filter(n => n.condition !== 'arbiter').map(n => column(n.name, node, status, plan))));
    } catch (error) {
      show(drawn, h('p', { class: 'banner warn' }, error.message));
    }
  }
}

// A plan is fetched again when any of this changes.
const basis = ({ stale, votes, nodes, resources }) => JSON.stringify([
  stale, votes, nodes.map(n => n.name), resources.map(r => [r.id, r.node, r.protection?.reason, r.protection?.target]),
]);

function verdict(node, plan) {
  const stuck = plan.resources.filter(r => r.protection.state !== 'protected');
  if (!plan.keepsQuorum) return h('h2', { class: 'bad' }, `Without ${node} there is no quorum, so nothing would fail over.`);
  if (!plan.survived) {
    const [look, verb] = stuck.some(r => r.protection.state === 'unprotected') ? ['bad', 'could'] : ['warn', 'might'];
    const text = `${stuck.length} of ${count(plan.resources.length, 'guest')} ${verb} not fail over.`;
    return [h('h2', { class: look }, text), h('ul', {}, stuck.map(r => h('li', {}, `${r.id}: ${r.why}`)))];
  }
  return h('h2', { class: 'good' }, plan.resources.length === 0 ? `No guests on ${node} need to fail over.` : `Everything on ${node} would fail over: ${count(plan.resources.length, 'guest')}.`);
}

function column(name, failed, status, plan) {
  const moved = new Map(plan.resources.map(r => [r.id, r]));
  const stay = status.resources.filter(r => r.node === name && !moved.has(r.id));
  const come = plan.resources.filter(r => r.to === name);
  const chips = 40;
  return h('div', { class: `card ${name === failed ? 'failed' : ''}` }, h('strong', {}, name === failed ? `${name} ✕` : name),
    name === failed && h('span', {}, `${count(moved.size, 'guest')} ${moved.size === 1 ? 'leaves' : 'leave'}`),
    h('div', { class: 'chips' },
      come.slice(0, chips).map(r => h('span', { class: 'chip new', title: r.why }, `→ ${r.id}`)), come.length > chips && `and ${come.length - chips} more`,
      name !== failed && stay.slice(0, chips).map(r => h('span', { class: 'chip' }, r.id)), name !== failed && stay.length > chips && `and ${stay.length - chips} more`));
}
