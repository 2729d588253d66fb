// Which nodes guests prefer, and which guests run together or apart.

import { cached, get } from './api.js';
import { count, field, h, row, select, showNew, table, warning } from './dom.js';
import { editingForm } from './editing.js';
import { nameList, nameOf, parseList } from './names.js';
import { tell } from './notice.js';
import { button, forcible, form, may, order, orderEach, sure } from './orders.js';

const groupPath = name => `/v1/groups/${encodeURIComponent(name)}`;
const rulePath = name => `/v1/affinity/${encodeURIComponent(name)}`;
const word = flag => flag ? 'yes' : 'no';

export function build(root) {
  const [groups, rules] = [h('section', { id: 'groups' }), h('section', { id: 'rules' })];
  const editor = groupForm();
  root.append(h('h1', {}, 'Rules'), h('h2', {}, 'Node groups'), groups, may('admin') ? editor.element : '',
    h('h2', {}, 'Affinity rules'), rules, may('admin') ? ruleForm() : '');
  const parts = [
    [groups, cached('/v1/groups', 10000), all => groupTable(all, editor)],
    [rules, cached('/v1/affinity', 10000), ruleTable],
  ];

  return ({ status }) => Promise.all(parts.map(async ([section, load, render]) => {
    const all = await load(status);
    showNew(section, all ?? load.error, () => all ? render(Object.entries(all)) : warning(load.error));
  }));
}

// The order gives the priorities, unless some are equal.
function nodesText({ nodes, avoid }) {
  const sorted = Object.entries(nodes).sort((a, b) => a[1] - b[1]);
  const hasTies = !avoid && new Set(Object.values(nodes)).size < sorted.length;
  return sorted.map(([node, priority]) => hasTies ? `${node}=${priority}` : node).join(', ');
}

const parseNodes = (text, avoid) => Object.fromEntries(text.split(/[\s,]+/).filter(Boolean).map((member, index) => {
  const [, node, priority] = /^(.*?)(?:=(\d+))?$/.exec(member);
  return [node, Number(priority ?? (avoid ? 1 : index + 1))];
}));

function groupTable(groups, editor) {
  if (groups.length === 0) return h('p', {}, 'No groups. Guests can run on any node.');
  const columns = ['Group', 'Nodes by priority', 'Restricted', 'Failback', ''];
  return table('Groups', columns, groups.map(([name, group]) => row(columns, [
    name, `${group.avoid ? 'avoids ' : ''}${nodesText(group)}`, word(group.restricted), word(group.failback),
    may('admin') && h('span', { class: 'row' },
      button(`edit-group-${name}`, 'Edit', 'admin', () => editor.edit({ name, group }, name)),
      button(`remove-group-${name}`, 'Remove', 'admin', () => removeGroup(name), 'danger')),
  ])));
}

async function removeGroup(name) {
  const members = (await get(`/v1/definitions?group=${encodeURIComponent(name)}`)).map(guest => guest.id);
  const details = members.length > 0
    && h('p', {}, `These guests leave it, and can then run on any node: ${nameList(members)}.`);
  const label = details ? `Release ${count(members.length, 'guest')} and remove` : 'Remove';
  if (!await sure(`Remove the group ${name}?`, label, { details })) return;
  const release = id => ['PATCH', `/v1/resources/${id}`, { group: null }];
  if (details && (await orderEach('Release', members, nameOf, release)).length > 0) return;
  await order(`Removed group ${name}`, 'DELETE', groupPath(name));
}

function groupForm() {
  const name = h('input', { id: 'group-name', required: true });
  const nodes = h('input', { id: 'group-nodes', required: true, placeholder: 'pve1, pve2' });
  const flags = Object.fromEntries(['restricted', 'failback', 'avoid']
    .map(key => [key, h('input', { id: `group-${key}`, type: 'checkbox' })]));
  return editingForm('save-group', 'Create', {
    heading: 'New group',
    key: name,
    elements: [
      field('Name', name), field('Nodes by priority', nodes, 'equal ones as pve1=1, pve2=1'),
      field('Restricted', flags.restricted, 'no other node will do'),
      field('Failback', flags.failback, 'return to a preferred node'),
      field('Avoid these nodes', flags.avoid, 'instead of preferring them'),
    ],
    write(edited) {
      [name.value, nodes.value] = [edited.name, nodesText(edited.group)];
      for (const [key, box] of Object.entries(flags)) box.checked = Boolean(edited.group[key]);
    },
    async save(edited) {
      const group = {
        nodes: parseNodes(nodes.value, flags.avoid.checked), restricted: flags.restricted.checked,
        failback: flags.failback.checked, ...(flags.avoid.checked && { avoid: true }),
      };
      if (edited && await isChangedMeanwhile(edited)) return false;
      const title = name.value.trim();
      return forcible(false, (isForced, offers) => order(`Group ${title} saved`, 'PUT',
        `${groupPath(title)}?create=${!edited}&allowOffline=${isForced}`, group,
        { ...offers, 'akkaha group set': ['Edit'] }));
    },
  });
}

async function isChangedMeanwhile(edited) {
  const now = (await get('/v1/groups'))[edited.name];
  if (JSON.stringify(now) === JSON.stringify(edited.group)) return false;
  edited.group = now;
  tell(`Not saved: someone else has ${now ? 'changed' : 'removed'} the group ${edited.name}. `
    + 'Compare it with the list, and save again to use your values.', 'bad');
  return true;
}

function ruleTable(rules) {
  if (rules.length === 0) return h('p', {}, 'No affinity rules.');
  const columns = ['Rule', 'Guests', 'Kind', 'Strict', ''];
  const remove = async name => await sure(`Remove the rule ${name}?`, 'Remove')
    && order(`Removed rule ${name}`, 'DELETE', rulePath(name));
  return table('Rules', columns, rules.map(([name, rule]) => row(columns, [
    name, nameList(rule.resources), rule.zones ? 'apart by zone' : rule.kind, word(rule.strict),
    button(`remove-rule-${name}`, 'Remove', 'admin', () => remove(name), 'danger'),
  ])));
}

function ruleForm() {
  const name = h('input', { id: 'rule-name', required: true });
  const kind = select('rule-kind', ['together', 'apart', 'apart by zone']);
  const guests = h('input', { id: 'rule-guests', required: true, placeholder: 'web1, web2' });
  const soft = h('input', { id: 'rule-soft', type: 'checkbox' });
  async function save() {
    const scope = kind.value === 'apart by zone' ? { kind: 'apart', zones: true } : { kind: kind.value };
    const rule = { ...scope, strict: !soft.checked, resources: parseList(guests.value) };
    if (await order(`Rule ${name.value.trim()} saved`, 'PUT', rulePath(name.value.trim()), rule)) element.reset();
  }
  const element = form('rule-form', save, h('h3', {}, 'New rule'), field('Name', name), field('Kind', kind),
    field('Guests', guests, 'names or IDs'), field('Soft', soft, 'best effort'),
    h('div', { class: 'row submit' }, h('button', { class: 'primary', id: 'save-rule' }, 'Create')));
  return element;
}
