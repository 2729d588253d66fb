// All elements are created here. Text is always set as text, so user input is never parsed as HTML.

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
  element.append(...children.flat(Infinity).filter(c => c !== null && c !== undefined && c !== false));
  return element;
}

// The same for SVG elements.
export function svg(name, attributes, ...children) {
  const element = document.createElementNS('http://www.w3.org/2000/svg', name);
  for (const [key, value] of Object.entries(attributes)) element.setAttribute(key, value);
  element.append(...children.flat(Infinity).filter(c => c !== null && c !== undefined && c !== false));
  return element;
}

// Replaces the content, keeping the keyboard focus and the selected options.
export function show(root, ...children) {
  const focused = root.contains(document.activeElement) ? document.activeElement.id : '';
  const chosen = new Map([...root.querySelectorAll('select')].map(s => [s.id, s.value]));
  root.replaceChildren(...children.flat(Infinity).filter(c => c !== null && c !== undefined && c !== false));
  for (const select of root.querySelectorAll('select')) {
    if ([...select.options].some(o => o.value === chosen.get(select.id))) select.value = chosen.get(select.id);
  }
  if (focused) document.getElementById(focused)?.focus({ preventScroll: true });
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

export function select(name, options, value) {
  return h('select', { name, id: `select-${name}` }, options.map(o => {
    const [key, text] = Array.isArray(o) ? o : [o, o];
    return h('option', { value: key, selected: key === value }, text);
  }));
}

export const count = (number, thing) => `${number} ${thing}${number === 1 ? '' : 's'}`;

// Renders only when the data has changed, so whatever the user has expanded or selected is kept.
export function showNew(root, data, make) {
  const now = JSON.stringify(data);
  if (root.shown === now) return;
  root.shown = now;
  show(root, make(data));
}

// Shows a long list one page at a time: slice() takes the whole list, and controls() describes the last slice.
export function pager(size, onChange) {
  let [page, total] = [0, 0];
  const go = to => { page = to; onChange(); };
  const step = (id, label, by, disabled) => h('button', { type: 'button', id, disabled, onclick: () => go(page + by) }, label);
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
