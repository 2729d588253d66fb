// Adds the canary that drills need: a tiny guest that notices a second writer on its disk.

import { cached, get } from './api.js';
import { h, showNew } from './dom.js';
import { tell } from './notice.js';
import { button, order } from './orders.js';

const path = '/v1/definitions?canary=true';
const [startTimeout, pause] = [300000, 1000];
const isWanted = canary => canary.requested === 'started';

export const hasCanary = async () => (await get(path)).some(isWanted);

export function canarySection(root, chosenNode) {
  const getCanaries = cached(path, 60000);
  return async status => showNew(root, (await getCanaries(status))?.some(isWanted), isThere => isThere === false
    && h('p', { class: 'row' }, 'No canary runs, so a drill would have no guest to test with.',
      button('add-canary', 'Add a canary', 'admin', () => startCanary(chosenNode()))));
}

// Returns whether it runs. Leaving the page ends the wait, so that no drill begins unwatched.
export async function startCanary(node) {
  const [view, deadline] = [location.hash, Date.now() + startTimeout];
  let canary = await order('The canary is starting', 'POST', `/v1/drills/canary?node=${encodeURIComponent(node)}`);
  if (!canary) return false;
  while (!['started', 'error'].includes(canary.actual) && Date.now() < deadline && location.hash === view) {
    await new Promise(resolve => setTimeout(resolve, pause));
    canary = await get(`/v1/resources/${canary.id}`).catch(() => canary);
  }
  if (location.hash !== view) return false;
  const link = h('a', { href: `#/guest/${canary.id}` }, canary.id);
  if (canary.actual === 'started') tell(['The canary ', link, ' runs.']);
  else tell(['The canary ', link, ` has not started. ${canary.reason}`], 'bad');
  return canary.actual === 'started';
}
