// Which nodes guests prefer, and which guests run together or apart.

import { get, seldom } from './api.js';
import { field, h, row, select, show, table } from './dom.js';
import { button, may, order, sure } from './orders.js';

export function build(root) {
  const groups = h('section', {});
  const rules = h('section', {});
  root.append(h('h1', {}, 'Rules'), h('h2', {}, 'Node groups'), groups, may('admin') ? groupForm() : '', h('h2', {}, 'Affinity rules'), rules, may('admin') ? ruleForm() : '');
  const isTime = seldom(10000);

  return async function update({ changed }) {
    if (!isTime(changed)) return;
    const [all, affinity] = await Promise.all([get('/v1/groups'), get('/v1/affinity')]).catch(error => [null, error.message]);
    if (all === null) { show(groups, h('p', { class: 'banner warn' }, affinity)); show(rules); return; }
    const groupColumns = ['Group', 'Nodes by priority', 'Restricted', ''];
    show(groups, Object.keys(all).length === 0 ? h('p', {}, 'No groups. Guests can run on any node.') : table('Groups', groupColumns, Object.entries(all).map(([name, g]) => row(groupColumns, [
      name, Object.entries(g.nodes).sort((a, b) => a[1] - b[1]).map(([node]) => node).join(', '), g.restricted ? 'yes' : 'no', remove('group', name, `/v1/groups/${encodeURIComponent(name)}`)]))));
    const ruleColumns = ['Rule', 'Guests', 'Kind', 'Strict', ''];
    show(rules, Object.keys(affinity).length === 0 ? h('p', {}, 'No affinity rules.') : table('Rules', ruleColumns, Object.entries(affinity).map(([name, r]) => row(ruleColumns, [
      name, r.resources.join(', '), r.kind, r.strict ? 'yes' : 'no', remove('rule', name, `/v1/affinity/${encodeURIComponent(name)}`)]))));
  };
}

const remove = (kind, name, path) => button(`remove-${kind}-${name}`, 'Remove', 'admin', async () => await sure(`Remove the ${kind} ${name}?`, 'Remove') && order(`Removed ${kind} ${name}`, 'DELETE', path), 'danger');

const words = text => text.split(/[\s,]+/).filter(Boolean);

function groupForm() {
  const form = h('form', {
    class: 'form', onsubmit: event => {
      event.preventDefault();
      const name = form.elements['group-name'].value.trim();
      const nodes = Object.fromEntries(words(form.elements['group-nodes'].value).map((node, i) => [node, i + 1]));
      order(`Group ${name} saved`, 'PUT', `/v1/groups/${encodeURIComponent(name)}`, { nodes, restricted: form.elements['group-restricted'].checked });
    },
  }, field('New group', h('input', { name: 'group-name', id: 'group-name', required: true })), field('Nodes by priority', h('input', { name: 'group-nodes', id: 'group-nodes', required: true, placeholder: 'pve1, pve2' })),
  field('Restricted to these nodes', h('input', { name: 'group-restricted', id: 'group-restricted', type: 'checkbox' })), h('button', {}, 'Create'));
  return form;
}

function ruleForm() {
  const form = h('form', {
    class: 'form', onsubmit: event => {
      event.preventDefault();
      const name = form.elements['rule-name'].value.trim();
      order(`Rule ${name} saved`, 'PUT', `/v1/affinity/${encodeURIComponent(name)}`, {
        kind: form.elements['rule-kind'].value, strict: !form.elements['rule-soft'].checked, resources: words(form.elements['rule-guests'].value),
      });
    },
  }, field('New rule', h('input', { name: 'rule-name', id: 'rule-name', required: true })), field('Kind', select('rule-kind', ['together', 'apart'])),
  field('Guests', h('input', { name: 'rule-guests', id: 'rule-guests', required: true, placeholder: 'vm:100, vm:101' })),
  field('Soft (best effort)', h('input', { name: 'rule-soft', id: 'rule-soft', type: 'checkbox' })), h('button', {}, 'Create'));
  return form;
}
