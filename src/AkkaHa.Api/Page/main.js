// Routes to a page, and refreshes it while it is visible.

import { answering, getSession, getStatus, hasPassword, otherNodes, Refused, signOut } from './api.js';
import { h, show, showNew } from './dom.js';
import { idOf, learnNames } from './names.js';
import { dismiss } from './notice.js';
import { prepare } from './orders.js';
import { signInForm, trust } from './signin.js';
import * as add from './add.js';
import * as drill from './drill.js';
import * as drills from './drills.js';
import * as rehearsals from './rehearsals.js';
import * as edit from './edit.js';
import * as guest from './guest.js';
import * as history from './history.js';
import * as nodes from './nodes.js';
import * as overview from './overview.js';
import * as protection from './protection.js';
import * as rules from './rules.js';
import * as whatif from './whatif.js';

const pause = 2000;
const patience = 4000;
const pages = {
  '': ['Overview', overview], protection: ['Protection', protection], nodes: ['Nodes', nodes],
  rules: ['Rules', rules], 'what-if': ['What if', whatif], drills: ['Drills', drills],
  rehearsals: ['Rehearsals', rehearsals], history: ['History', history],
};
const hidden = { guest, add, edit, drill };
const [content, menu, who, away, relay] = ['content', 'menu', 'who', 'away', 'relay']
  .map(id => document.getElementById(id));
// Null while nobody is signed in.
let update = null;
let timer;
let polls = 0;

// Marks all that is shown as old. Without a reason, the cluster has answered again.
function showAway(reason) {
  document.body.classList.toggle('away', Boolean(reason));
  away.hidden = !reason;
  if (reason) [document.title, relay.hidden] = ['? AkkaHa', true];
  const link = url => h('a', { class: 'button', href: `${url}/${location.hash}` }, new URL(url).hostname);
  const links = otherNodes().map(link);
  showNew(away, reason ?? '', () => reason && [
    h('p', {}, h('strong', {}, reason), ' The state of the cluster is unknown.'),
    links.length > 0 && [h('p', { class: 'row' }, 'Open another node:', links), h('small', {}, trust)],
  ]);
}

const route = () => decodeURIComponent(location.hash.replace(/^#\/?/, '')).split('/');

function open() {
  const [name, argument] = route();
  const page = pages[name]?.[1] ?? hidden[name] ?? overview;
  show(menu, Object.entries(pages).map(([key, [title]]) =>
    h('a', { href: `#/${key}`, 'aria-current': key === name ? 'page' : null }, title)));
  content.replaceChildren();
  content.setAttribute('aria-busy', 'true');
  update = page.build(content, argument);
  poll();
}

async function poll() {
  clearTimeout(timer);
  if (document.hidden || !update) return;
  const number = ++polls;
  const isNewest = () => number === polls;
  // Trying all nodes can take long, and a verdict must not outlive its node by that.
  const slow = setTimeout(() => isNewest() && away.hidden && showAway('The node does not answer.'), patience);
  const { status, error } = await getStatus().then(status => ({ status }), error => ({ error }));
  clearTimeout(slow);
  if (!isNewest()) return;
  if (isSignedOut(error)) return leave(error.message);
  timer = setTimeout(poll, Math.max(pause, 1000 * (error?.waitSeconds ?? 0)));
  showAway(error?.message);
  if (status) await present(status);
}

// The next poll does not wait for this: a page's slowest request must not hold up the status.
async function present(status) {
  learnNames(status.resources);
  const [name, argument] = route();
  if (['guest', 'edit'].includes(name) && idOf(argument) !== argument) location.replace(`#/${name}/${idOf(argument)}`);
  document.title = status.health === 'critical' ? '✕ AkkaHa' : 'AkkaHa';
  relay.hidden = !answering();
  showNew(relay, status.answeredBy, node => `This node is unreachable. Showing data from ${node}.`);
  const current = update;
  await current({ status });
  if (current === update) content.setAttribute('aria-busy', 'false');
}

const isSignedOut = error => error instanceof Refused && error.status === 401;

function enter(session) {
  prepare(session.role);
  show(who, `${session.name} (${session.role}) `,
    hasPassword() && h('button', { type: 'button', id: 'sign-out', onclick: () => leave('') }, 'Sign out'));
  open();
}

// It does not reload the page, since the node that served that may be down.
function leave(reason) {
  const form = signInForm(hasPassword() ? reason : '', enter);
  signOut();
  clearTimeout(timer);
  [update, polls, relay.hidden, document.title] = [null, polls + 1, true, 'AkkaHa'];
  document.querySelector('dialog')?.close();
  showAway(null);
  dismiss();
  show(menu);
  show(who);
  show(content, form);
  form.elements.name.focus();
}

function begin() {
  getSession().then(enter, error => {
    if (isSignedOut(error)) return leave(error.message);
    showAway(error.message);
    setTimeout(begin, Math.max(pause, 1000 * (error.waitSeconds ?? 0)));
  });
}

addEventListener('hashchange', () => {
  if (!update) return;
  open();
  content.focus({ preventScroll: true });
});
document.querySelector('.skip').addEventListener('click', event => {
  // Its target is not a route.
  event.preventDefault();
  content.focus();
});
document.addEventListener('visibilitychange', () => {
  // A hidden tab does not poll, so its verdict is old when it is shown again.
  if (document.hidden && update) document.body.classList.add('away');
  poll();
});
document.addEventListener('changed', poll);
begin();
