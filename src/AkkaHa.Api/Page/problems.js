// Shows the cluster's problems, with what helps.

import { h, time } from './dom.js';
import { named, titleOf } from './names.js';
import { button, order } from './orders.js';

const muteSeconds = 24 * 60 * 60;

export const needsAttention = problem => !problem.mutedUntil && problem.severity !== 'info';

export const problemList = problems => h('ul', { class: 'troubles' }, problems.map(item));

function item(problem) {
  const { kind, subject, since, remedy, mutedUntil } = problem;
  const facts = [kind, since && `since ${time(since)}`, mutedUntil && `muted until ${time(mutedUntil)}`];
  const toggle = () => order(`${kind} of ${titleOf(subject)} ${mutedUntil ? 'unmuted' : 'muted'}`,
    'POST', '/v1/problems/mute', { kind, subject, seconds: mutedUntil ? 0 : muteSeconds });
  return h('li', { class: needsAttention(problem) ? problem.severity : 'info' },
    h('span', {}, named(problem.text), h('small', {}, facts.filter(Boolean).join(', ')),
      remedy && h('code', {}, remedy)),
    help(problem), button(`mute-${kind}-${subject}`, mutedUntil ? 'Unmute' : 'Mute for a day', 'operator', toggle));
}

function help({ kind, scope, subject }) {
  const link = (href, text) => location.hash !== href && h('a', { href }, text);
  if (kind === 'guest-error') {
    const retry = () => order(`Retry of ${titleOf(subject)} requested`, 'POST', `/v1/resources/${subject}/clear`);
    return button(`clear-${subject}`, 'Retry', 'operator', retry);
  }
  if (kind === 'no-quorum') return link('#/nodes', 'Show votes');
  if (kind === 'node-down') return link('#/nodes', 'Show nodes');
  if (scope === 'device') return link('#/protection', 'Test fence devices');
  return scope === 'guest' && link(`#/guest/${subject}`, 'Details');
}
