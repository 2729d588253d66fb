// The nodes, rolling maintenance, load balancing and votes.

import { cached, get } from './api.js';
import { condition, count, field, h, row, show, showNew, state, table, time } from './dom.js';
import { runningByNode } from './indicators.js';
import { button, may, order, sure } from './orders.js';
import * as shutdown from './shutdown.js';

const policies = {
  conditional: 'The guests of a host that reboots are stopped until it is back. At a shutdown they restart elsewhere.',
  freeze: 'The guests of a host that reboots or shuts down are stopped until it is back.',
  failover: 'The guests of a host that reboots or shuts down restart elsewhere.',
  migrate: 'The guests of a host that reboots or shuts down migrate away, and return afterwards.',
};

export function build(root) {
  const [list, rolling, balance, quorum, power] = ['nodes', 'rolling', 'balance', 'quorum', 'shutdown'].map(id => h('section', { id }));
  const form = h('div', {}, may('admin') && rollingForm());
  const policy = h('p', { id: 'shutdown-policy' });
  show(root, h('h1', {}, 'Nodes'), list, policy, h('h2', {}, 'Rolling maintenance'), rolling, form,
    h('h2', {}, 'Load balancing'), button('plan-rebalance', 'Show plan', 'viewer', showPlan), balance, quorum, power);
  const [getRolling, getQuorum] = [cached('/v1/rolling', 0), cached('/v1/quorum', 10000)];
  const showShutdown = shutdown.build(power);
  let isBalancing = false;

  return async function update({ status }) {
    const running = runningByNode(status);
    showNew(list, status.nodes.map(n => [n, running.get(n.name) ?? 0]), nodes);
    showNew(policy, status.shutdownPolicy, name => name && `Shutdown policy: ${name}. ${policies[name]}`);
    const [run, voters] = await Promise.all([getRolling(status), getQuorum(status), isBalancing && showPlan(), showShutdown(status)]);
    if (run) showNew(rolling, run, progress);
    form.hidden = run?.state === 'running';
    showNew(quorum, voters, () => voters && votes(voters));
  };

  async function showPlan() {
    const plan = await get('/v1/rebalance').catch(error => ({ error: error.message }));
    isBalancing = plan.running;
    showNew(balance, plan, () => plan.error ? h('p', { class: 'banner warn' }, plan.error) : planned(plan, apply));
  }

  async function apply() {
    if (await order('Rebalancing requested', 'POST', '/v1/rebalance')) await showPlan();
  }
}

function nodes(all) {
  const columns = ['Node', 'State', 'Reachable', 'Guests', 'Details', ''];
  return table('Nodes', columns, all.map(([n, running]) => row(columns, [
    `${n.name}${n.crm ? ' (CRM)' : ''}`, condition(n), n.reachable ? 'yes' : 'no', running,
    [n.reason, n.fence].filter(Boolean).join('; '), maintenance(n),
  ])));
}

function maintenance({ name, condition }) {
  const set = enabled => order(`Maintenance of ${name} ${enabled ? 'started' : 'ended'}`, 'PUT', `/v1/nodes/${name}/maintenance`, { enabled });
  if (condition === 'maintenance') return button(`maintenance-${name}`, 'End maintenance', 'operator', () => set(false));
  return condition === 'online' && button(`maintenance-${name}`, 'Start maintenance', 'operator',
    async () => await sure(`Move all guests off ${name}?`, 'Start maintenance') && set(true));
}

function rollingForm() {
  const [command, reboot] = [h('input', { id: 'rolling-command' }), h('input', { id: 'rolling-reboot', type: 'checkbox' })];
  const onsubmit = async event => {
    event.preventDefault();
    if (!await sure(`Drain ${reboot.checked ? 'and reboot ' : ''}every node, one at a time?`, 'Start')) return;
    order('Rolling maintenance started', 'POST', '/v1/rolling', { command: command.value.trim(), reboot: reboot.checked });
  };
  return h('form', { class: 'form', onsubmit }, field('Command', command, 'a name in akkaha.maintenance.commands'),
    field('Reboot', reboot), h('button', { id: 'start-rolling' }, 'Start'));
}

function progress(run) {
  if (run.state === 'none') return h('p', {}, 'Drains, patches and reboots the nodes one at a time. Stops at the first problem.');
  const stop = () => order('Rolling maintenance stopped', 'POST', '/v1/rolling/stop');
  return [
    h('p', { class: run.state === 'stopped' ? 'banner warn' : '' },
      `Started ${time(run.startedAt)}, ${run.state}${run.detail && `: ${run.detail}`}.`),
    h('p', { class: 'row' }, run.nodes.map(n => h('span', { class: 'chip' }, `${n.name} `, state(n.step))),
      run.state === 'running' && button('stop-rolling', 'Stop', 'operator', stop, 'danger')),
  ];
}

function planned({ nodes, moves, balanced, running }, apply) {
  const columns = ['Node', 'CPU', 'Memory'];
  const change = (n, key) => `${n.before[key]} % → ${n.after[key]} %`;
  return [
    table('Load', columns, nodes.map(n => row(columns, [n.node, change(n, 'cpuPercent'), change(n, 'memoryPercent')]))),
    h('p', { class: 'chips' }, moves.map(m => h('span', { class: 'chip' }, `${m.id}: ${m.from} → ${m.to}`))),
    !balanced && h('p', {}, 'The load stays uneven: no further live migration helps within the rules and N+1.'),
    balanced && moves.length === 0 && h('p', {}, 'The cluster is balanced.'),
    running ? h('p', {}, `Rebalancing: ${count(moves.length, 'migration')} left.`)
      : moves.length > 0 && button('rebalance', 'Rebalance', 'operator', apply, 'primary'),
  ];
}

function votes(quorum) {
  const columns = ['Voter', 'Reachable', 'Replica'];
  return [h('h2', {}, `Votes: ${quorum.votes} of ${quorum.expectedVotes}, ${quorum.majority} needed for quorum`), table('Votes', columns,
    quorum.voters.map(v => row(columns, [`${v.name}${v.arbiter ? ' (arbiter)' : ''}`, v.heard ? 'yes' : 'no', v.replica || '–'])))];
}
