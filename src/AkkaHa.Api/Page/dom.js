// All elements are created here. Text is always set as text, so user input is never parsed as HTML.

import { namesVersion } from './names.js';

const present = children => children.flat(Infinity).filter(child => ![null, undefined, false, ''].includes(child));

export function h(name, properties = {}, ...children) {
  const element = document.createElement(name);
  for (const [key, value] of Object.entries(properties)) {
    if (value === undefined || value === null || value === false) continue;
    if (key.startsWith('on')) element.addEventListener(key.slice(2), value);
    else if (key === 'width') element.style.width = value;
    else if (key === 'left') element.style.marginLeft = value;
    else if (key in element && typeof value !== 'string') element[key] = value;
    else element.setAttribute(key, value === true ? '' : value);
  }
  element.append(...present(children));
  return element;
}

// The same for SVG elements.
export function svg(name, attributes, ...children) {
  const element = document.createElementNS('http://www.w3.org/2000/svg', name);
  for (const [key, value] of Object.entries(attributes)) element.setAttribute(key, value);
  element.append(...present(children));
  return element;
}

// Identifies a control across renderings. Controls that replace each other, such as Start and Stop, share a slot.
const keyOf = control => control.dataset.slot || control.id || control.getAttribute('href') || control.textContent;

const isShown = element => element.isConnected && element.getClientRects().length > 0;

// Returns a function that gives the focus back: to the same control, to its successor, or to what contained it.
export function focusKeeper() {
  const [focused, parents] = [document.activeElement, []];
  for (let parent = focused.parentElement; parent; parent = parent.parentElement) parents.push(parent);
  return () => {
    const parent = parents.find(isShown);
    const isSuccessor = control => keyOf(control) === keyOf(focused) && isShown(control);
    const target = isShown(focused) ? focused
      : [...parent.querySelectorAll('a, button, input, select, summary')].find(isSuccessor) ?? parent;
    if (target === parent) parent.tabIndex = -1;
    target.focus({ preventScroll: true });
  };
}

function keepingFocus(root, change) {
  const restore = root.contains(document.activeElement) && focusKeeper();
  change();
  if (restore) restore();
}

export const hide = (element, isHidden) => keepingFocus(element, () => { element.hidden = isHidden; });

// Replaces the content, keeping the keyboard focus, the selected options and what is unfolded.
export function show(root, ...children) {
  const chosen = new Map([...root.querySelectorAll('select')].map(s => [s.id, s.value]));
  const unfolded = new Set([...root.querySelectorAll('details[open] > summary')].map(keyOf));
  keepingFocus(root, () => {
    root.replaceChildren(...present(children));
    for (const summary of root.querySelectorAll('summary')) summary.parentElement.open ||= unfolded.has(keyOf(summary));
  });
  for (const select of root.querySelectorAll('select')) {
    if ([...select.options].some(o => o.value === chosen.get(select.id))) select.value = chosen.get(select.id);
  }
}

export function table(label, columns, rows, kind = '') {
  return h('div', { class: `scroll ${kind}` }, h('table', { 'aria-label': label },
    h('thead', {}, h('tr', {}, columns.map(c => h('th', { scope: 'col' }, c)))),
    h('tbody', {}, rows)));
}

// Every cell carries its column name, because a phone shows a row as a card. There, the table kinds 'brief' (two lines
// per row) and 'lines' (stacked cells) omit the names.
export const row = (columns, cells, properties = {}) => h('tr', properties, cells.map((cell, i) => h('td', { 'data-label': columns[i] }, Array.isArray(cell) ? h('span', {}, cell) : cell)));

export const field = (label, control, hint) => h('label', { class: 'field' }, h('span', {}, label), control, hint && h('small', {}, hint));

const pair = option => Array.isArray(option) ? option : [option, option];

export const select = (name, options, value) => h('select', { name, id: `select-${name}` },
  options.map(pair).map(([key, text]) => h('option', { value: key, selected: key === value }, text)));

// A chosen option stays even if it is no longer offered: a form must not switch to another by itself.
export function setOptions(control, options) {
  const [chosen, wanted] = [control.value, options.map(pair)];
  if (chosen && !wanted.some(([key]) => key === chosen)) wanted.push(pair(chosen));
  if (String(wanted) === String([...control.options].map(option => [option.value, option.text]))) return;
  control.replaceChildren(...wanted.map(([key, text]) => h('option', { value: key, selected: key === chosen }, text)));
}

export const warning = text => h('p', { class: 'banner warn' }, text);

export const definitions = pairs => h('dl', { class: 'settings' },
  pairs.map(([name, value]) => [h('dt', {}, name), h('dd', {}, value)]));

export function download(name, text) {
  const href = URL.createObjectURL(new Blob([text], { type: 'application/octet-stream' }));
  h('a', { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60000);
}

export const count = (number, thing) => `${number} ${thing}${number === 1 ? '' : 's'}`;

// Renders only when the data has changed, so whatever the user has expanded or selected is kept.
export function showNew(root, data, make) {
  const now = JSON.stringify([data, namesVersion()]);
  if (root.shown === now) return;
  root.shown = now;
  show(root, make(data));
}

// Shows a long list one page at a time: slice() takes the whole list, and controls() describes the last slice.
export function pager(size, onChange, name = '') {
  let [page, total] = [0, 0];
  const go = to => { page = to; onChange(); };
  const step = (id, label, by, disabled) =>
    h('button', { type: 'button', class: 'repeats', id: id + name, disabled, onclick: () => go(page + by) }, label);
  return {
    go,
    isFirst: () => page === 0,
    slice(items) {
      total = items.length;
      page = Math.max(0, Math.min(page, Math.ceil(total / size) - 1));
      return items.slice(page * size, (page + 1) * size);
    },
    controls: () => total > size && h('p', { class: 'row' }, step('previous', 'Previous', -1, page === 0),
      `${page * size + 1}–${Math.min(total, (page + 1) * size)} of ${total}`, step('next', 'Next', 1, (page + 1) * size >= total)),
  };
}

export const time = at => new Date(at).toLocaleString(undefined, { dateStyle: 'short', timeStyle: 'medium' });

export const seconds = value => value === null || value === undefined ? '–' : `${value.toFixed(1)} s`;

const signs = { good: '✓', busy: '…', off: '○', warn: '!', bad: '✕', old: '?' };
const looks = {
  online: 'good', started: 'good', starting: 'busy', adding: 'busy', stopping: 'busy', migrating: 'busy',
  relocating: 'busy', recovery: 'bad', fence: 'bad', maintenance: 'warn',
  stopped: 'off', disabled: 'off', ignored: 'off', offline: 'off', arbiter: 'good', lost: 'bad', error: 'bad', frozen: 'warn', quarantined: 'warn', unknown: 'warn',
  passed: 'good', failed: 'bad', running: 'busy', yes: 'good', no: 'bad', skipped: 'warn', ok: 'good', done: 'good',
  pending: 'off', 'not rehearsed': 'off',
  checking: 'busy', draining: 'busy', executing: 'busy', rebooting: 'busy', verifying: 'busy', returning: 'busy',
};

// Shows a state as a symbol, a word and a colour, each sufficient alone. A stale state is shown as neutral.
export function state(word, isOld = false) {
  const look = isOld ? 'old' : looks[word] ?? 'warn';
  return h('span', { class: `state ${look}` }, h('span', { 'aria-hidden': 'true' }, signs[look] + ' '), word);
}

// An unreachable node is not shown as online, even if the log still says so.
export const condition = node => state(node.condition === 'online' && !node.reachable ? 'unreachable' : node.condition);
