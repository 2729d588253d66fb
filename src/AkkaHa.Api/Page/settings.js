// A guest's settings: one table for the forms that add and edit a guest, and for the list on its page.

import { field, h, setOptions, show } from './dom.js';
import { listText, parseList } from './names.js';

// Each kind converts between the API's value and the text of its control.
const text = { write: value => value ?? '', read: typed => typed || null };
const number = (min, step) => ({
  input: { type: 'number', min: min?.toString(), step },
  write: value => value?.toString() ?? '', read: typed => typed === '' ? null : Number(typed),
});
const seconds = { ...number(0, 'any'), unit: 's' };
// The first choice is the default.
const choice = (...choices) => ({
  choices: choices.map(each => Array.isArray(each) ? each : [each, each]),
  write(value) { return String(value ?? this.choices[0][0]); }, read: text.read,
});
const flag = (...choices) => ({ ...choice(...choices), read: typed => typed === '' ? null : typed === 'true' });
const [yes, no] = [['true', 'yes'], ['false', 'no']];
const guests = { write: ids => listText(ids ?? []), read: parseList };
const checks = choice(['', 'none'], ['guestAgent', 'guest agent'], ['tcp', 'TCP'], ['http', 'HTTP'], 'command');
const nextStart = 'applies at the next start';

// The API's property, the option of 'akkaha set', the label, the kind and a hint.
const sections = Object.entries({
  '': [
    ['name', '--name', 'Name', { ...text, input: { maxlength: '100' } }],
    ['memoryMib', '--memory-mib', 'Memory', { ...number(1), unit: 'MiB', isRequired: true }, nextStart],
    ['cpus', '--cpus', 'CPUs', { ...number(1), isRequired: true }, nextStart],
    ['group', '--group', 'Group', choice(['', 'any node'])],
    ['failback', '--failback', 'Failback', flag(['', 'group default'], yes, no), 'return to a preferred node'],
    ['priority', '--priority', 'Priority', number(), 'higher is recovered first when room is short'],
    ['expendable', '--expendable', 'Expendable', flag(no, yes), 'shut down when a recovery needs its room'],
    ['rtoSeconds', '--rto', 'RTO', seconds, 'recovery time objective; optional'],
  ],
  'Failures and balancing': [
    ['maxRestart', '--max-restart', 'Restarts in place', number(0), 'after a failed start'],
    ['maxRelocate', '--max-relocate', 'Other nodes to try', number(0), 'after those restarts'],
    ['onStorageFailure', '--on-storage-failure', 'If its storage fails', choice('relocate', 'stop', 'nothing')],
    ['onStopFailure', '--on-stop-failure', 'If it does not stop', choice('error', 'fence')],
    ['onShutdown', '--on-shutdown', 'If it shuts down', choice('restart', 'stop'), 'from inside the guest'],
    ['rpoSeconds', '--rpo', 'RPO', seconds, 'how old a replica may be; optional'],
    ['rebalance', '--rebalance', 'Load balancing', flag(['', 'may move it'], ['false', 'leaves it alone'])],
  ],
  'Start order and timeouts': [
    ['bootOrder', '--boot-order', 'Boot order', number(0), 'lower first; empty for no order'],
    ['after', '--after', 'Starts after', guests, 'names or IDs, separated by commas'],
    ['readinessTimeoutSeconds', '--readiness-timeout', 'Wait for each', seconds],
    ['startDelaySeconds', '--start-delay', 'Start delay', seconds],
    ['startTimeoutSeconds', '--start-timeout', 'Start timeout', seconds, 'empty for automatic'],
    ['stopTimeoutSeconds', '--stop-timeout', 'Stop timeout', seconds, 'it is killed afterwards; empty for automatic'],
  ],
  'Health check': [
    ['health.kind', '--health', 'Health check', checks, 'a hung guest is reset, then relocated'],
    ['health.target', '--health', 'Check target', text, 'HOST:PORT, a URL, or a name in akkaha.health.commands'],
    ['health.intervalSeconds', '--health-interval', 'Check interval', seconds],
    ['health.timeoutSeconds', '--health-timeout', 'Check timeout', seconds],
    ['health.graceSeconds', '--health-grace', 'Grace after a start', seconds],
    ['health.failures', '--health-failures', 'Failures in a row', number(1), 'until it counts as hung'],
    ['health.resets', '--health-resets', 'Resets', number(0), 'before it is relocated'],
    ['health.windowSeconds', '--health-window', 'Window for resets', seconds],
  ],
  Hardware: [
    ['machine', '--machine', 'Machine type', text, nextStart],
    ['cpu', '--cpu', 'CPU model', text, nextStart],
  ],
}).map(([title, rows]) =>
  [title, rows.map(([key, option, label, kind, hint]) => ({ key, option, label, kind, hint }))]);

const valueOf = (guest, key) => key.split('.').reduce((inner, name) => inner?.[name], guest) ?? null;

function described({ kind }, value) {
  const written = kind.write(value);
  const label = kind.choices?.find(([key]) => key === written)?.[1];
  return label ?? (written && kind.unit ? `${written} ${kind.unit}` : written);
}

// The labels and values of those that are set, for each section.
export const describeSettings = guest => sections.map(([title, settings]) => [title, settings
  .map(setting => [setting.label, described(setting, valueOf(guest, setting.key))]).filter(([, value]) => value)]);

// The fields of a form. They follow the cluster, except those that the user has changed.
export function settingsFields() {
  const parts = sections.map(([title, settings]) => [title, settings.map(editor)]);
  const editors = parts.flatMap(([, some]) => some);
  const [group, check] = ['group', 'health.kind'].map(key => editors.find(each => each.key === key));
  return {
    elements: parts.map(([title, some]) => title ? folded(title, some) : some.map(each => each.element)),
    offerGroups: names => setOptions(group.control, [['', 'any node'], ...names]),
    follow: guest => editors.forEach(each => each.follow(valueOf(guest, each.key))),
    conflict: () => editors.find(each => each.hasConflict())?.control,
    // A merge patch with only what the user has changed.
    changes() {
      const patch = {};
      for (const { key, read } of editors.filter(each => each.isChanged())) {
        const [outer, inner] = key.split('.');
        patch[outer] = inner ? { ...patch[outer], [inner]: read() } : read();
      }
      if (patch.health && check.read() === null) patch.health = null;
      return patch;
    },
  };
}

function folded(title, editors) {
  const element = h('details', { class: 'more' },
    h('summary', {}, title), h('div', { class: 'form' }, editors.map(each => each.element)));
  // Neither an invalid value nor a conflict may stay out of sight.
  for (const name of ['invalid', 'conflict']) element.addEventListener(name, () => { element.open = true; }, true);
  return element;
}

function editor(setting) {
  const { key, option, label, kind, hint } = setting;
  const properties = { id: key.replace('.', '-'), 'data-option': option, required: kind.isRequired, ...kind.input };
  const control = h(kind.choices ? 'select' : 'input', properties);
  if (kind.choices) setOptions(control, kind.choices);
  const conflict = h('div', { class: 'conflict', role: 'alert' });
  // The cluster's value as JSON, and its text in the control.
  let [known, written] = [undefined, control.value];
  const isChanged = () => control.value.trim() !== written.trim();
  const write = value => {
    if (kind.choices && ![...control.options].some(each => each.value === value)) control.append(new Option(value));
    control.value = value;
  };

  function follow(value) {
    if (JSON.stringify(value) === known) return;
    const own = isChanged() ? control.value : null;
    write(kind.write(value));
    [known, written] = [JSON.stringify(value), control.value];
    if (own !== null) write(own);
    show(conflict, isChanged() && [
      `Someone else has changed this to ${described(setting, value) || 'nothing'}.`,
      h('span', { class: 'row' },
        resolution('Keep mine', () => control.value), resolution('Use theirs', () => written)),
    ]);
    if (isChanged()) conflict.dispatchEvent(new Event('conflict'));
  }

  const resolution = (title, chosen) => h('button', {
    type: 'button', onclick: () => { write(chosen()); control.focus(); show(conflict); },
  }, title);

  return {
    key, control, follow, isChanged,
    element: h('div', {}, field(kind.unit ? `${label} (${kind.unit})` : label, control, hint), conflict),
    read: () => kind.read(control.value.trim()),
    hasConflict: () => conflict.hasChildNodes() && isChanged(),
  };
}
