// The list of guests: filtered, sorted, and with actions on several at once.

import { get } from './api.js';
import { count, field, h, pager, row, select, showNew, state, table } from './dom.js';
import { failover, migration, runs, steady } from './indicators.js';
import { named, nameOf } from './names.js';
import { button, may, orderEach, sure } from './orders.js';

const collator = new Intl.Collator(undefined, { numeric: true });
const urgency = guest => guest.actual === 'error' ? 0 : guest.requested === 'started' && !runs(guest) ? 1 : runs(guest) ? 2 : 3;
// Their state says more than a forecast of the next failure.
const comingUp = ['fence', 'recovery', 'starting'];
const orders = {
  state: (a, b) => urgency(a) - urgency(b),
  name: (a, b) => collator.compare(a.name || a.id, b.name || b.id),
  node: (a, b) => collator.compare(a.node ?? '', b.node ?? ''),
  ID: () => 0,
};
let [filter, sorting] = ['', 'state'];

// Returns the function that shows new data.
export function build(root) {
  const [list, actions] = [h('section', { class: 'guests' }), h('div', { id: 'selection', class: 'row actions' })];
  const pages = pager(50, render);
  const chosen = new Set();
  const search = h('input', {
    id: 'search', type: 'search', placeholder: 'ID, name, node, state, unprotected', 'aria-label': 'Filter guests', value: filter,
    oninput: () => { filter = search.value; pages.go(0); },
  });
  const sort = select('sort', Object.keys(orders).map(key => [key, `by ${key}`]), sorting);
  Object.assign(sort, { ariaLabel: 'Sort guests', onchange: () => { sorting = sort.value; pages.go(0); } });
  const add = may('admin') && h('a', { class: 'button', href: '#/add' }, 'Add');
  root.append(h('div', { class: 'row' }, h('h2', {}, 'Guests'), search, sort, add), actions, list);
  let status, activity;

  return news => {
    ({ status, activity } = news);
    render();
  };

  function render() {
    if (!status) return;
    const words = filter.toLowerCase().split(/\s+/).filter(Boolean);
    const text = r => `${r.id} ${r.name} ${r.node ?? ''} ${r.actual} ${r.protection?.problem ? 'unprotected' : ''}`;
    const matching = status.resources.filter(r => words.every(word => text(r).toLowerCase().includes(word))).sort(orders[sorting]);
    const visible = pages.slice(matching)
      .map(r => [steady(r), activity?.migrations.find(m => m.id === r.id), chosen.has(r.id)]);
    const columns = ['Guest', 'ID', 'State', 'Node', 'Failover', 'Details'];
    const empty = status.resources.length > 0 ? 'No guest matches.' : 'No guests are managed yet.';
    showNew(list, [visible, matching.length, status.stale, empty], () => matching.length === 0 ? h('p', {}, empty) : [
      table('Guests', columns, visible.map(([r, move]) => row(columns, [
        [may('operator') && box(r), h('a', { id: `guest-${r.id}`, href: `#/guest/${r.id}` }, r.name || r.id)], r.name && r.id,
        state(r.actual, status.stale && r.node !== status.answeredBy), r.node ?? '–',
        !comingUp.includes(r.actual) && failover(r.protection),
        move ? migration(move) : named(r.reason || r.protection?.problem),
      ])), 'brief'),
      pages.controls(),
    ]);
    // A guest that the filter hides is never acted on.
    const all = matching.map(r => r.id);
    const online = status.nodes.filter(n => n.condition === 'online' && n.reachable).map(n => n.name);
    showNew(actions, [all.filter(id => chosen.has(id)), [...all].sort(), online], ([ids]) => ids.length > 0 && bar(ids, all, online));
  }

  function box({ id, name }) {
    const onchange = event => choose(event.target.checked ? [...chosen, id] : [...chosen].filter(other => other !== id));
    return h('input', { type: 'checkbox', id: `choose-${id}`, 'aria-label': `Select ${name || id}`, checked: chosen.has(id), onchange });
  }

  function choose(ids) {
    chosen.clear();
    ids.forEach(id => chosen.add(id));
    render();
  }

  function bar(ids, all, online) {
    const [guests, to] = [count(ids.length, 'guest'), select('target', online)];
    // Those that were refused stay selected.
    const each = async (action, plan) => choose(await orderEach(action, ids, nameOf, plan));
    const guestOf = id => status.resources.find(r => r.id === id);
    const request = requested => id => guestOf(id)?.requested === requested && guestOf(id).actual === requested
      ? `already ${requested}` : ['PUT', `/v1/resources/${id}/state`, { requested }];
    async function migrate() {
      const [target, rules] = [to.value, Object.values(await get('/v1/affinity'))];
      await each('Migration', (id, accepted) => {
        const leader = unitOf(id, rules).find(other => accepted.includes(other));
        if (leader) return `moves with ${nameOf(leader)}`;
        return guestOf(id)?.node === target ? `already on ${target}`
          : ['POST', `/v1/resources/${id}/migrate`, { target }];
      });
    }
    return [
      h('strong', {}, `${guests} selected`),
      ids.length < all.length && button('choose-all', `Select all ${all.length}`, 'operator', () => choose(all)),
      button('start-chosen', 'Start', 'operator', () => each('Start', request('started'))),
      button('stop-chosen', 'Stop', 'operator',
        async () => await sure(`Shut ${guests} down?`, 'Stop') && each('Shutdown', request('stopped'))),
      field('Target', to),
      button('migrate-chosen', 'Migrate', 'operator', migrate),
      button('choose-none', 'Clear', 'operator', () => choose([])),
    ];
  }
}

// The guests that strict rules keep together. The cluster moves them all, and would refuse a second request.
function unitOf(id, rules) {
  const unit = new Set([id]);
  const ties = rules.filter(rule => rule.strict && rule.kind === 'together').map(rule => rule.resources);
  for (const member of unit) ties.filter(ids => ids.includes(member)).flat().forEach(other => unit.add(other));
  return [...unit];
}
