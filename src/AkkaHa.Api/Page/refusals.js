// Shows a refusal. Where it names an option or a command of the CLI, the page's own control takes that place.

import { h } from './dom.js';
import { named } from './names.js';

const syntax = /('akkaha [^']*'|\bakkaha [a-z][^.;]*|--guests all|--run NAME|--[a-z-]+)/;
const views = [
  [/^akkaha (status|resource list)$/, 'Overview', ''],
  [/^akkaha plan\b/, 'What if', 'what-if'],
  [/^akkaha add$/, 'Add a guest', 'add'],
  [/^akkaha drill (list|show|schedule|stop|canary)\b/, 'Drills', 'drills'],
  [/^akkaha (quorum status|rolling status|cluster shutdown --cancel)$/, 'Nodes', 'nodes'],
  [/^akkaha group\b/, 'Rules', 'rules'],
  [/^akkaha explain (\S+)$/, 'Placement', 'guest'],
  [/^akkaha relocate (\S+:\d+)/, 'Relocate', 'guest'],
  [/^akkaha set (\S+) --state stopped$/, 'Stop', 'guest'],
  [/^akkaha set (\S+) --state ignored$/, 'Ignore', 'guest'],
];

// 'offers' maps an option to a control of the page: its label, and for a button its action.
export const explained = (reason, offers = {}) =>
  reason.split(syntax).map((part, index) => index % 2 === 0 ? named(part) : control(part, offers));

function control(text, offers) {
  const command = text.replaceAll("'", '');
  const [label, act] = offers[command] ?? [];
  if (act) return h('button', { type: 'button', class: 'offer', onclick: act }, label);
  if (label) return `"${label}"`;
  const [pattern, title, view] = views.find(([each]) => each.test(command)) ?? [];
  if (!pattern) return text;
  return h('a', { href: view === 'guest' ? `#/guest/${pattern.exec(command)[1]}` : `#/${view}` }, title);
}
