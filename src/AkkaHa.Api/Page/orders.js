// Sends commands, shows their results, and asks for confirmation before irreversible ones.

import { Refused, send } from './api.js';
import { count, field, h } from './dom.js';

const ranks = { viewer: 0, operator: 1, admin: 2 };
let role = 'viewer';
let tell = () => {};
let newest = 0;

export function prepare(ownRole, notice) { role = ownRole; tell = notice; }

export const may = needed => ranks[role] >= ranks[needed];

// The text is shown once the request is accepted, which may be long before it has taken effect.
export async function order(text, method, path, body) {
  const number = ++newest;
  tell('Sending …');
  try {
    const answer = await send(method, path, body);
    // A slow answer must not replace the result of a later command.
    if (number === newest) tell(`${text}.`);
    document.dispatchEvent(new Event('changed'));
    return answer;
  } catch (error) {
    tell(error instanceof Refused ? `Refused: ${error.message}` : error.message, true);
    return false;
  }
}

// Sends one command per guest. A refusal does not keep the others from being sent.
export async function orderEach(text, ids, method, pathOf, body) {
  const [number, refusals] = [++newest, []];
  tell('Sending …');
  for (const id of ids) await send(method, pathOf(id), body).catch(error => refusals.push({ id, reason: error.message }));
  const accepted = `${text} of ${count(ids.length - refusals.length, 'guest')} requested.`;
  if (refusals.length > 0) tell(`${accepted} Refused for ${refusals.map(r => r.id).join(', ')}: ${refusals[0].reason}`, true);
  else if (number === newest) tell(accepted);
  document.dispatchEvent(new Event('changed'));
  return refusals.map(r => r.id);
}

// Returns a button, or null if the user lacks the needed role.
export function button(id, label, needed, act, kind = '') {
  return may(needed) ? h('button', { id, type: 'button', class: kind, onclick: act }, label) : null;
}

// Asks for confirmation. If a word is given, the user must type it first.
export function sure(question, label, word) {
  return new Promise(resolve => {
    const yes = h('button', { value: 'yes', class: 'danger', disabled: word !== undefined }, label);
    const dialog = h('dialog', { 'aria-label': question, onclose: () => { dialog.remove(); resolve(dialog.returnValue === 'yes'); } },
      h('p', {}, question),
      word !== undefined && h('p', {}, field(`Type ${word} to confirm`, h('input', { id: 'typed', autocomplete: 'off', oninput: event => { yes.disabled = event.target.value.trim() !== word; } }))),
      h('form', { method: 'dialog', class: 'row' },
        h('button', { value: 'no', autofocus: true }, 'Cancel'),
        yes));
    document.body.append(dialog);
    dialog.showModal();
  });
}
