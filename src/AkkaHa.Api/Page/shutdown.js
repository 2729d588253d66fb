// Shuts the whole cluster down, and shows the plan and the progress.

import { cached, send } from './api.js';
import { field, h, hide, row, show, showNew, state, table, time, warning } from './dom.js';
import { nameList } from './names.js';
import { button, may, order, sure } from './orders.js';

const path = '/v1/cluster/shutdown';

export function build(root) {
  const within = h('input', { id: 'shutdown-within', type: 'number', min: '10', value: '300' });
  const powerOff = h('input', { id: 'shutdown-power-off', type: 'checkbox' });
  const request = () => ({ withinSeconds: Number(within.value), powerOff: powerOff.checked });
  const [progress, preview] = [h('div'), h('div')];
  const form = h('div', {},
    h('p', {}, 'Stops all guests in reverse order. They start again when the hosts have rebooted.'),
    may('admin') && h('div', { class: 'form' },
      field('Time in seconds', within), field('Shut the hosts down', powerOff),
      button('plan-shutdown', 'Show plan', 'admin', plan), button('begin-shutdown', 'Shut down', 'admin', begin, 'danger')),
    preview);
  show(root, h('h2', {}, 'Cluster shutdown'), progress, form);
  const getShutdown = cached(path, 0);
  let [index, planned] = [null, null];

  return async status => {
    index = status.committedIndex;
    if (planned !== null && planned !== index) await plan();
    const current = await getShutdown(status);
    if (!current) return;
    hide(form, current.startedAt !== null);
    showNew(progress, current, () => form.hidden && running(current));
  };

  async function plan() {
    planned = index;
    show(preview, await send('POST', `${path}/plan`, request()).then(stages, error => warning(error.message)));
  }

  async function begin() {
    if (await sure(`Shut all guests ${powerOff.checked ? 'and hosts ' : ''}down?`, 'Shut down', { word: 'shutdown' }))
      await order('Cluster shutdown started', 'POST', path, request());
  }
}

const running = shutdown => [
  h('p', { class: 'banner warn' }, `The shutdown began at ${time(shutdown.startedAt)}.`), stages(shutdown),
  button('cancel-shutdown', 'Cancel, and start the guests', 'admin', () => order('Shutdown cancelled', 'DELETE', path)),
];

function stages({ stages, neededSeconds, killAfterSeconds }) {
  const columns = ['Stage', 'Starts by', 'Guests', 'State'];
  return [
    table('Shutdown stages', columns, stages.map((stage, index) => row(columns, [
      index + 1, `${stage.startsBySeconds} s`, nameList(stage.guests), state(stage.finished ? 'done' : 'pending'),
    ]))),
    h('p', {}, `The guests need up to ${Math.round(neededSeconds)} s, and are killed after ${killAfterSeconds} s.`),
  ];
}
