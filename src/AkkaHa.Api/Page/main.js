// Routes to a page, and refreshes it while it is visible.

import { answering, get, hasPassword, otherNodes, Refused, remember, signIn, signOut } from './api.js';
import { field, h, show, showNew } from './dom.js';
import { prepare } from './orders.js';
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
const trust = 'Import /etc/akkaha/ca.pem of any node into your browser as a trusted authority. '
  + 'It then shows no warning, and this page continues from another node when its own fails.';
const hidden = { guest, add, edit, drill };
const content = document.getElementById('content');
const notice = document.getElementById('notice');
const away = document.getElementById('away');
let update = () => {};
let timer;
let dismissed;

function tell(text, isBad = false) {
  clearTimeout(dismissed);
  show(notice, h('span', {}, text), isBad && h('button', { type: 'button', onclick: () => { notice.hidden = true; } }, 'Close'));
  notice.className = isBad ? 'bad' : '';
  notice.hidden = false;
  if (!isBad) dismissed = setTimeout(() => { notice.hidden = true; }, 6000);
}

// Marks all that is shown as old. Without a reason, the cluster has answered again.
function showAway(reason) {
  document.body.classList.toggle('away', Boolean(reason));
  away.hidden = !reason;
  if (reason) document.title = '? AkkaHa';
  const links = otherNodes().map(url => h('a', { class: 'button', href: `${url}/${location.hash}` }, new URL(url).hostname));
  showNew(away, reason ?? '', () => reason && [
    h('p', {}, h('strong', {}, reason), ' The state of the cluster is unknown.'),
    links.length > 0 && [h('p', { class: 'row' }, 'Open another node:', links), h('small', {}, trust)],
  ]);
}

function open() {
  const [name, argument] = decodeURIComponent(location.hash.replace(/^#\/?/, '')).split('/');
  const page = pages[name]?.[1] ?? hidden[name] ?? overview;
  show(document.getElementById('menu'), Object.entries(pages).map(([key, [title]]) => h('a', { href: `#/${key}`, 'aria-current': key === name ? 'page' : null }, title)));
  content.replaceChildren();
  content.setAttribute('aria-busy', 'true');
  update = page.build(content, argument);
  look();
}

async function look(changed = false) {
  clearTimeout(timer);
  if (document.hidden) return;
  try {
    const status = await getStatus();
    document.title = status.health === 'critical' ? '✕ AkkaHa' : 'AkkaHa';
    showAway(null);
    const current = update;
    await current({ status, changed });
    if (current === update) content.setAttribute('aria-busy', 'false');
    if (answering()) tell(`This node is unreachable. Showing data from ${status.answeredBy}.`);
  } catch (error) {
    if (error instanceof Refused && error.status === 401) return ask(hasPassword() ? error.message : '');
    showAway(error.message);
  }
  // A second poll may have started meanwhile; only one may go on.
  clearTimeout(timer);
  timer = setTimeout(look, pause);
}

// Trying all nodes can take long, and a verdict must not outlive its node by that.
function getStatus() {
  const slow = setTimeout(() => away.hidden && showAway('The node does not answer.'), patience);
  return get('/v1/status').finally(() => clearTimeout(slow));
}

async function begin() {
  try {
    const session = await get('/v1/session');
    remember(session.peers);
    prepare(session.role, tell);
    show(document.getElementById('who'), `${session.name} (${session.role}) `, hasPassword() && h('button', { type: 'button', id: 'sign-out', onclick: () => { signOut(); location.reload(); } }, 'Sign out'));
    open();
  } catch (error) {
    if (error instanceof Refused && error.status === 401) ask(hasPassword() ? error.message : '');
    else { showAway(error.message); setTimeout(begin, pause); }
  }
}

function ask(reason) {
  clearTimeout(timer);
  showAway(null);
  const form = h('form', {
    class: 'form sign-in', onsubmit: event => {
      event.preventDefault();
      signIn(form.elements.name.value, form.elements.password.value);
      begin();
    },
  }, h('h1', {}, 'Sign in'), reason && h('p', { class: 'banner warn' }, reason),
  field('User name', h('input', { name: 'name', id: 'name', autocomplete: 'username', required: true, autofocus: true })),
  field('Password', h('input', { name: 'password', id: 'password', type: 'password', autocomplete: 'current-password', required: true })),
  h('button', { class: 'primary' }, 'Sign in'),
  location.protocol === 'https:' && h('details', {}, h('summary', {}, 'Has your browser warned about the certificate?'), trust));
  show(content, form);
  form.elements.name.focus();
}

addEventListener('hashchange', () => { open(); content.focus({ preventScroll: true }); });
document.addEventListener('visibilitychange', () => {
  // A hidden tab does not poll, so its verdict is old when it is shown again.
  if (document.hidden) document.body.classList.add('away');
  look();
});
document.addEventListener('changed', () => look(true));
begin();
