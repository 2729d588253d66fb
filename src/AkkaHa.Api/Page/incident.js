// A host that is down: the step that its failover is in, its guests, and what an operator can do.

import { count, h } from './dom.js';
import { failoversIn } from './failovers.js';
import { runs } from './indicators.js';
import { button, order, sure } from './orders.js';
import { needsAttention } from './problems.js';

const isDown = node => node.condition === 'lost' || (node.condition !== 'arbiter' && !node.reachable);

// The hosts that are down, unless an operator has muted that. Without quorum, nothing is known about them.
export function hostsDown(status, problems) {
  const isReported = node => problems?.some(p => p.kind === 'node-down' && p.subject === node.name && needsAttention(p));
  return status.stale ? [] : status.nodes.filter(node => isDown(node) && isReported(node));
}

export function incidentsOf(hosts, status, history) {
  const failovers = failoversIn(history ?? []);
  const lastOf = name => failovers.findLast(failover => failover.node === name && !failover.isOver);
  // A guest that waits for a node no longer names the one that it ran on.
  const latest = hosts.find(node => node.name === failovers.at(-1)?.node) ?? hosts[0];
  return hosts.map(node => {
    const moved = new Set(lastOf(node.name)?.placed);
    const guests = status.resources.filter(guest => guest.requested === 'started'
      && (guest.node === node.name || moved.has(guest.id) || (node === latest && !guest.node && guest.actual !== 'adding')));
    const back = guests.filter(guest => runs(guest) && guest.node !== node.name).length;
    return { node, guests: guests.length, back };
  });
}

export function incident({ node, guests, back }) {
  const reached = node.condition === 'lost' ? 1 : node.condition !== 'offline' ? 0 : back < guests ? 2 : 3;
  const steps = ['Detect the failure', 'Prove that it is off', 'Start its guests elsewhere'];
  const step = (text, at) => h('li', { 'aria-current': at === reached && 'step' },
    at < reached ? h('span', { class: 'good', role: 'img', 'aria-label': 'done' }, '✓') : at === reached ? '…' : '○', ` ${text}`);
  return h('section', { class: 'incident', id: `incident-${node.name}` },
    h('h1', { class: 'bad' }, `${node.name} is ${reached === 0 ? 'not answering' : 'down'}`),
    h('ol', {}, steps.map(step)),
    guests > 0 && h('p', { class: 'gauge' }, `${back} of ${count(guests, 'guest')} running again`,
      h('progress', { 'aria-label': 'Guests running again', max: guests, value: back })),
    h('p', { class: 'row' }, h('small', {}, [node.reason, node.fence].filter(Boolean).join('; ')),
      node.condition === 'lost' && button(`confirm-${node.name}`, 'Confirm off', 'admin', () => confirmOff(node), 'danger'),
      node.condition === 'offline' && button(`power-${node.name}`, 'Power on', 'admin', () => powerOn(node))));
}

async function confirmOff({ name, boot }) {
  const question = `Have you verified that ${name} is powered off? `
    + 'If it is still running, its guests will run twice and corrupt their disks.';
  if (await sure(question, 'It is off', { word: name })) {
    await order(`${name} confirmed as off`, 'POST', `/v1/nodes/${name}/confirm-off`, { boot, iKnowItIsOff: true });
  }
}

async function powerOn({ name }) {
  if (await sure(`Power ${name} on? Do that only if it can reach this cluster, and you know why it failed.`, 'Power on')) {
    order(`Power-on of ${name} requested`, 'PUT', `/v1/nodes/${name}/power`, { on: true, why: 'an operator asked for it on the web page' });
  }
}
