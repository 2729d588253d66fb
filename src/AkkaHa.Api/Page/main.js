// Routes to a page, and refreshes it while it is visible.

import { answering, get, hasPassword, Refused, remember, signIn, signOut } from './api.js';
import { field, h, show } from './dom.js';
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
const pages = {
  '': ['Overview', overview], protection: ['Protection', protection], nodes: ['Nodes', nodes],
  rules: ['Rules', rules], 'what-if': ['What if', whatif], drills: ['Drills', drills],
  rehearsals: ['Rehearsals', rehearsals], history: ['History', history],
};
const hidden = { guest, add, edit, drill };
const content = document.getElementById('content');
const notice = document.getElementById('notice');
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
  // A hidden tab does not poll.
  if (document.hidden) return;
  try {
    const status = await get('/v1/status');
    document.title = status.resources.some(r => r.actual === 'error') || !status.quorate ? '✕ AkkaHa' : 'AkkaHa';
    document.body.classList.remove('away');
    const current = update;
    await current({ status, changed });
    if (current === update) content.setAttribute('aria-busy', 'false');
    if (answering()) tell(`This node is unreachable. Showing data from ${status.answeredBy}.`);
  } catch (error) {
    if (error instanceof Refused && error.status === 401) return ask(hasPassword() ? error.message : '');
    document.body.classList.add('away');
    tell(error.message, true);
  }
  // A second poll may have started meanwhile; only one may go on.
  clearTimeout(timer);
  timer = setTimeout(look, pause);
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
    else { tell(error.message, true); setTimeout(begin, pause); }
  }
}

function ask(reason) {
  clearTimeout(timer);
  const form = h('form', {
    class: 'form sign-in', onsubmit: event => {
      event.preventDefault();
      signIn(form.elements.name.value, form.elements.password.value);
      begin();
    },
  }, h('h1', {}, 'Sign in'), reason && h('p', { class: 'banner warn' }, reason),
  field('User name', h('input', { name: 'name', id: 'name', autocomplete: 'username', required: true, autofocus: true })),
  field('Password', h('input', { name: 'password', id: 'password', type: 'password', autocomplete: 'current-password', required: true })),
  h('button', { class: 'primary' }, 'Sign in'));
  show(content, form);
  form.elements.name.focus();
}

addEventListener('hashchange', () => { open(); content.focus({ preventScroll: true }); });
document.addEventListener('visibilitychange', () => look());
document.addEventListener('changed', () => look(true));
begin();
