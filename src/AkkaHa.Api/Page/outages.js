// Renders the cluster's record of an outage: its steps, its proof, and each guest's downtime.

import { count, h, row, seconds, table, time } from './dom.js';
import { named } from './names.js';

const results = { waiting: 'still down', 'kept-running': 'kept running', dismissed: 'stopped or removed meanwhile' };

export const hasGuestRun = guest => guest.state === 'recovered' || guest.state === 'kept-running';

export const guestLink = ({ id, name }) => h('a', { href: `#/guest/${id}` }, name || id);

const resultOf = guest => guest.state === 'recovered'
  ? `runs on ${guest.node} after ${seconds(guest.downSeconds)}` : results[guest.state] ?? guest.state;

export function outageCard(outage) {
  const columns = ['Guest', 'Result'];
  return h('figure', { class: 'failover', id: `outage-${outage.id}` },
    h('figcaption', {}, outage.summary),
    h('p', {}, h('time', { datetime: outage.beganAt }, time(outage.beganAt)),
      outage.reason && `: ${named(outage.reason)}`),
    bars(outage),
    outage.provenBy && h('p', {}, `Proven off by ${outage.provenBy}.`),
    outage.open.length > 0 && h('p', { class: 'warn' }, `Still open: ${outage.open.join('; ')}.`),
    outage.drill && h('p', {}, h('a', { href: `#/drill/${outage.drill}` }, 'Report of the drill')),
    outage.guests.length > 0 && h('details', {},
      h('summary', { id: `guests-${outage.id}` }, count(outage.guests.length, 'guest')),
      table('Guests', columns, outage.guests.map(guest => row(columns, [guestLink(guest), resultOf(guest)])))));
}

// The line on a guest's page.
export function lastOutage(id, outages) {
  const outage = outages.find(each => each.guests.some(guest => guest.id === id));
  if (!outage) return null;
  const failure = outage.subject === id ? `on ${outage.node}` : `with ${outage.node}`;
  const result = resultOf(outage.guests.find(guest => guest.id === id));
  return `Last outage${outage.drill ? ' (a drill)' : ''}: ${time(outage.beganAt)}, ${failure}; ${result}.`;
}

function bars({ beganAt, detectedAt, provenAt, guests }) {
  const since = at => at && (Date.parse(at) - Date.parse(beganAt)) / 1000;
  const started = guests.reduce((latest, guest) => Math.max(latest, guest.downSeconds ?? 0), 0);
  const ends = [['detected', since(detectedAt)], ['proven off', since(provenAt)], ['guests started', started]]
    .filter(([, end]) => end > 0).sort((a, b) => a[1] - b[1]);
  const share = length => `${Math.max(50 * length / ends.at(-1)[1], 0.5)}%`;
  return ends.map(([name, end], index) => {
    const begin = ends[index - 1]?.[1] ?? 0;
    return h('div', { class: 'step' }, h('span', { class: 'bar', left: share(begin), width: share(end - begin) }),
      h('span', {}, `${name} +${seconds(end - begin)}`));
  });
}
