// The nodes, rolling maintenance, load balancing and votes.

import { cached } from './api.js';
import { condition, count, field, h, hide, row, show, showNew, state, table, time, warning } from './dom.js';
import { runningByNode } from './indicators.js';
import { named, nameOf } from './names.js';
import { button, form, may, order, sure } from './orders.js';
import * as shutdown from './shutdown.js';

const policies = {
  conditional: 'The guests of a host that reboots are stopped until it is back. At a shutdown they restart elsewhere.',
  freeze: 'The guests of a host that reboots or shuts down are stopped until it is back.',
  failover: 'The guests of a host that reboots or shuts down restart elsewhere.',
  migrate: 'The guests of a host that reboots or shuts down migrate away, and return afterwards.',
};

export function build(root) {
  const [list, rolling, balance, quorum, power] = ['nodes', 'rolling', 'balance', 'quorum', 'shutdown'].map(id => h('section', { id }));
  const starter = h('div', {}, may('admin') && rollingForm());
  const policy = h('p', { id: 'shutdown-policy' });
  show(root, h('h1', {}, 'Nodes'), list, policy, h('h2', {}, 'Rolling maintenance'), rolling, starter,
    h('h2', {}, 'Load balancing'), button('plan-rebalance', 'Show plan', 'viewer', askForPlan), balance, quorum, power);
  const [getRolling, getQuorum] = [cached('/v1/rolling', 0), cached('/v1/quorum', 10000)];
  const showShutdown = shutdown.build(power);
  let status, getPlan;

  return async function update(news) {
    ({ status } = news);
    const running = runningByNode(status);
    showNew(list, status.nodes.map(n => [n, running.get(n.name) ?? 0]), nodes);
    showNew(policy, status.shutdownPolicy, name => name && `Shutdown policy: ${name}. ${policies[name]}`);
    const [run, voters] = await Promise.all([
      getRolling(status), getQuorum(status), getPlan && showPlan(), showShutdown(status),
    ]);
    if (run) showNew(rolling, run, progress);
    hide(starter, run?.state === 'running');
    showNew(quorum, voters, () => voters && votes(voters));
  };

  function askForPlan() {
    getPlan = cached('/v1/rebalance', 10000);
    return status && showPlan();
  }

  async function showPlan() {
    const plan = await getPlan(status);
    const apply = () => order('Rebalancing requested', 'POST', '/v1/rebalance');
    showNew(balance, plan ?? getPlan.error, () => plan ? planned(plan, apply) : warning(getPlan.error));
  }
}

function nodes(all) {
  const zone = cell => all.some(([n]) => n.zone) ? [cell] : [];
  const columns = [...zone('Zone'), 'Node', 'State', 'Reachable', 'Guests', 'Details', ''];
  return table('Nodes', columns, all.map(([n, running]) => row(columns, [
    ...zone(n.zone ?? '–'), `${n.name}${n.crm ? ' (CRM)' : ''}`, condition(n), n.reachable ? 'yes' : 'no', running,
    named([n.reason, n.fence].filter(Boolean).join('; ')), maintenance(n),
  ])));
}

function maintenance({ name, condition }) {
  const set = enabled => order(`Maintenance of ${name} ${enabled ? 'started' : 'ended'}`, 'PUT', `/v1/nodes/${name}/maintenance`, { enabled });
  if (condition === 'maintenance') return button(`maintenance-${name}`, 'End maintenance', 'operator', () => set(false));
  return condition === 'online' && button(`maintenance-${name}`, 'Start maintenance', 'operator',
    async () => await sure(`Move all guests off ${name}?`, 'Start maintenance') && set(true));
}

function rollingForm() {
  const command = h('input', { id: 'rolling-command' });
  const [reboot, downtime] = ['reboot', 'downtime']
    .map(name => h('input', { id: `rolling-${name}`, type: 'checkbox' }));
  const offers = { '--run NAME': ['Command'], '--reboot': ['Reboot'], '--allow-downtime': ['Allow downtime'] };
  async function start() {
    if (!await sure(`Drain ${reboot.checked ? 'and reboot ' : ''}every node, one at a time?`, 'Start')) return;
    const body = { command: command.value.trim(), reboot: reboot.checked, allowDowntime: downtime.checked };
    await order('Rolling maintenance started', 'POST', '/v1/rolling', body, offers);
  }
  return form('rolling-form', start, field('Command', command, 'a name in akkaha.maintenance.commands'),
    field('Reboot', reboot), field('Allow downtime', downtime, 'for guests that cannot migrate live'),
    h('button', { id: 'start-rolling' }, 'Start'));
}

function progress(run) {
  if (run.state === 'none') return h('p', {}, 'Drains, patches and reboots the nodes one at a time. Stops at the first problem.');
  const stop = () => order('Rolling maintenance stopped', 'POST', '/v1/rolling/stop');
  return [
    h('p', { class: run.state === 'stopped' ? 'banner warn' : '' },
      `Started ${time(run.startedAt)}, ${run.state}${run.detail && `: ${named(run.detail)}`}.`),
    h('p', { class: 'row' }, run.nodes.map(n => h('span', { class: 'chip' }, `${n.name} `, state(n.step))),
      run.state === 'running' && button('stop-rolling', 'Stop', 'operator', stop, 'danger')),
  ];
}

function planned({ nodes, moves, balanced, running }, apply) {
  const columns = ['Node', 'CPU', 'Memory'];
  const change = (n, key) => `${n.before[key]} % → ${n.after[key]} %`;
  return [
    table('Load', columns, nodes.map(n => row(columns, [n.node, change(n, 'cpuPercent'), change(n, 'memoryPercent')]))),
    h('p', { class: 'chips' }, moves.map(m => h('span', { class: 'chip' }, `${nameOf(m.id)}: ${m.from} → ${m.to}`))),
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
