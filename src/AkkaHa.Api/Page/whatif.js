// Previews what would happen if a node or a zone failed now.

import { cached } from './api.js';
import { condition, count, h, showNew, warning } from './dom.js';
import { gaps } from './indicators.js';
import { named, nameList, nameOf } from './names.js';

export function build(root) {
  const choice = h('div', { class: 'row', role: 'group', 'aria-label': 'Node that fails' });
  const drawn = h('section', { 'aria-live': 'polite' });
  root.append(h('h1', {}, 'What if …'), h('p', {}, 'Choose a node to simulate its failure. Nothing is changed.'), choice, drawn);
  let status, chosen, getPlan;

  return news => {
    ({ status } = news);
    const names = choices(status);
    return names.length > 0 && fail(names.includes(chosen) ? chosen : names[0]);
  };

  async function fail(node) {
    if (node !== chosen) [chosen, getPlan] = [node, cached(`/v1/plan?fail=${encodeURIComponent(node)}`, 5000)];
    const button = name => h('button', {
      type: 'button', id: `fail-${name}`, 'aria-pressed': String(name === node), onclick: () => fail(name),
    }, `${title(name, status)} fails`);
    showNew(choice, [node, choices(status)], ([, names]) => names.map(button));
    const plan = await getPlan(status);
    if (chosen !== node) return;
    const content = plan ? picture(node, status, plan) : warning(getPlan.error);
    showNew(drawn, content.outerHTML, () => content);
  }
}

const choices = ({ nodes }) => [...new Set([...nodes.map(n => n.name), ...nodes.map(n => n.zone).filter(Boolean)])];

const title = (name, { nodes }) => nodes.some(n => n.name === name) ? name : `zone ${name}`;

function picture(node, status, plan) {
  const displaced = [...new Set(plan.resources.flatMap(r => r.protection.displaces ?? []))];
  const hosts = status.nodes.filter(n => n.condition !== 'arbiter');
  return h('div', {}, verdict(title(node, status), plan), gaps(plan.resources.map(r => r.protection)),
    displaced.length > 0 && warning(`These expendable guests would be shut down: ${nameList(displaced)}.`),
    h('div', { class: 'cards' }, hosts.map(host => column(host, node, status, plan))));
}

function verdict(node, plan) {
  const stuck = plan.resources.filter(r => r.protection.state !== 'protected');
  if (!plan.keepsQuorum) return h('h2', { class: 'bad' }, `Without ${node} there is no quorum, so nothing would fail over.`);
  if (!plan.survived) {
    const [look, verb] = stuck.some(r => r.protection.state === 'unprotected') ? ['bad', 'could'] : ['warn', 'might'];
    const text = `${stuck.length} of ${count(plan.resources.length, 'guest')} ${verb} not fail over.`;
    return [h('h2', { class: look }, text), h('ul', {}, stuck.map(r => h('li', {}, named(`${r.id}: ${r.why}`))))];
  }
  return h('h2', { class: 'good' }, plan.resources.length === 0 ? `No guests on ${node} need to fail over.` : `Everything on ${node} would fail over: ${count(plan.resources.length, 'guest')}.`);
}

function column(host, chosen, status, plan) {
  const { name } = host;
  const failed = host.zone === chosen ? name : chosen;
  const moved = new Map(plan.resources.map(r => [r.id, r]));
  const stay = status.resources.filter(r => r.node === name && !moved.has(r.id));
  const come = plan.resources.filter(r => r.to === name);
  const leaving = plan.resources.filter(r => host.zone !== chosen || r.from === name).length;
  const chips = 40;
  return h('div', { class: `card ${name === failed ? 'failed' : ''}` }, h('strong', {}, name === failed ? `${name} ✕` : name),
    (host.condition !== 'online' || !host.reachable) && condition(host),
    name === failed && h('span', {}, `${count(leaving, 'guest')} ${leaving === 1 ? 'leaves' : 'leave'}`),
    h('div', { class: 'chips' },
      come.slice(0, chips).map(r => h('span', { class: 'chip new', title: named(r.why) }, `→ ${nameOf(r.id)}`)),
      come.length > chips && `and ${come.length - chips} more`,
      name !== failed && stay.slice(0, chips).map(r => h('span', { class: 'chip' }, nameOf(r.id))),
      name !== failed && stay.length > chips && `and ${stay.length - chips} more`));
}
