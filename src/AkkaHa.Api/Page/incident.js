// A host that is down: the step that its failover is in, its guests, and what an operator can do.

import { count, h } from './dom.js';
import { named } from './names.js';
import { button, order, sure } from './orders.js';
import { guestLink, hasGuestRun } from './outages.js';
import { needsAttention } from './problems.js';

const mostNames = 3;
const steps = ['Detect the failure', 'Prove that it is off', 'Start its guests elsewhere'];

const isDown = node => node.condition === 'lost' || (node.condition !== 'arbiter' && !node.reachable);

// A host that was emptied for maintenance keeps that condition when it is off. Only then has it a fencing status.
const isOff = node => node.condition === 'offline' || (node.condition === 'maintenance' && node.fence !== '');

// The hosts that are down or whose guests wait, unless an operator has muted that. Without quorum, nothing is known.
export function incidentsIn({ stale, nodes, outages, findings }) {
  return stale ? [] : nodes.flatMap(node => {
    const problem = findings.find(p => p.kind === 'node-down' && p.subject === node.name);
    const own = outages.filter(outage => outage.subject === node.name);
    const isReported = isDown(node) && problem !== undefined && needsAttention(problem);
    // A host has no record until its failure is detected.
    const present = isReported ? [{ node, outage: own.find(outage => !outage.backAt) }] : [];
    return [...present, ...own.filter(outage => outage.backAt && !outage.endedAt).map(outage => ({ node, outage }))];
  });
}

export const waitingIn = ({ outage }) => outage?.guests.filter(guest => guest.state === 'waiting') ?? [];

export function incident({ node, outage }) {
  const guests = outage?.guests.filter(guest => guest.state !== 'dismissed') ?? [];
  const [back, waiting, isBack] = [guests.filter(hasGuestRun).length, waitingIn({ outage }), Boolean(outage?.backAt)];
  const isProven = isBack || Boolean(outage?.provenAt) || isOff(node);
  const reached = isProven ? (waiting.length > 0 ? 2 : 3) : outage || node.condition === 'lost' ? 1 : 0;
  const done = () => h('span', { class: 'good', role: 'img', 'aria-label': 'done' }, '✓');
  const step = (text, at) => h('li', { 'aria-current': at === reached && 'step' },
    at < reached ? done() : at === reached ? '…' : '○', ` ${text}`);
  const title = isBack ? 'has failed, and is back' : reached === 0 ? 'is not answering' : 'is down';
  return h('section', { class: 'incident', id: `incident-${isBack ? outage.id : node.name}` },
    h('h1', { class: 'bad' }, outage?.drill && 'Drill: ', `${node.name} ${title}`),
    h('ol', {}, steps.map(step)),
    guests.length > 0 && h('p', { class: 'gauge' }, `${back} of ${count(guests.length, 'guest')} running again`,
      h('progress', { 'aria-label': 'Guests running again', max: guests.length, value: back })),
    waiting.length > 0 && h('p', {}, 'Still down: ',
      waiting.slice(0, mostNames).map((guest, index) => [index > 0 && ', ', guestLink(guest)]),
      waiting.length > mostNames && ` and ${waiting.length - mostNames} more`),
    !isBack && controls(node, isProven));
}

const controls = (node, isProven) => h('p', { class: 'row' },
  h('small', {}, named([node.reason, node.fence].filter(Boolean).join('; '))),
  node.condition === 'lost'
    ? button(`confirm-${node.name}`, 'Confirm off', 'admin', () => confirmOff(node), 'danger')
    : isProven && button(`power-${node.name}`, 'Power on', 'admin', () => powerOn(node)));

async function confirmOff({ name, boot }) {
  const question = `Have you verified that ${name} is powered off? `
    + 'If it is still running, its guests will run twice and corrupt their disks.';
  if (await sure(question, 'It is off', { word: name })) {
    await order(`${name} confirmed as off`, 'POST', `/v1/nodes/${name}/confirm-off`, { boot, iKnowItIsOff: true });
  }
}

async function powerOn({ name }) {
  const question = `Power ${name} on? Do that only if it can reach this cluster, and you know why it failed.`;
  if (await sure(question, 'Power on')) {
    const why = 'an operator asked for it on the web page';
    await order(`Power-on of ${name} requested`, 'PUT', `/v1/nodes/${name}/power`, { on: true, why });
  }
}
