// Sends commands, shows their results, and asks for confirmation before irreversible ones.

import { Refused, send } from './api.js';
import { count, field, focusKeeper, h } from './dom.js';
import { tell } from './notice.js';
import { explained } from './refusals.js';

const ranks = { viewer: 0, operator: 1, admin: 2 };
const running = new Set();
let role = 'viewer';
let newest = 0;

export function prepare(ownRole) { role = ownRole; }

export const may = needed => ranks[role] >= ranks[needed];

export const refresh = () => document.dispatchEvent(new Event('changed'));

export const failure = (error, offers) =>
  error instanceof Refused ? ['Refused: ', explained(error.message, offers)] : error.message;

// The text is shown once the request is accepted, which may be long before it has taken effect.
export async function order(text, method, path, body, offers) {
  const number = ++newest;
  tell('Sending …', 'kept');
  try {
    const answer = await send(method, path, body);
    // A slow answer must not replace the result of a later command.
    if (number === newest) tell(`${text}.`);
    return answer;
  } catch (error) {
    const again = () => order(text, method, path, { ...body, allowDowntime: true }, offers);
    tell(failure(error, { ...downtimeOffer(again), ...offers }), 'bad');
    return false;
  } finally {
    refresh();
  }
}

// What a refusal offers if the command would restart guests. 'again' repeats it with downtime allowed.
export function downtimeOffer(again) {
  const question = 'Shut down the guests that cannot migrate live, and start them on another node?';
  return { '--allow-downtime': ['Allow downtime', async () => await sure(question, 'Restart them') && again()] };
}

// For a command that can be forced. 'act' gets whether to force it, and what a refusal should offer.
export function forcible(isForced, act) {
  const question = 'Override the check that refused this? Guests may be left without protection, or fail to run.';
  const again = async () => await sure(question, 'Force') && act(true, { '--force': ['Force'] });
  return act(isForced, { '--force': isForced ? ['Force'] : ['Force', again] });
}

// Sends one command per guest, and lists each result. A refusal does not keep the others from being sent.
// 'plan' gets a guest and those accepted so far. It returns send()'s arguments, or a text that says why none is needed.
export async function orderEach(action, guests, nameOf, plan) {
  const [number, accepted, failed, lines] = [++newest, [], [], []];
  tell('Sending …', 'kept');
  for (const guest of guests) {
    const request = plan(guest, accepted);
    const result = typeof request === 'string' ? request : await send(...request).then(
      () => { accepted.push(guest); return 'requested'; },
      error => { failed.push(guest); return failure(error); });
    const line = h('li', {}, h('strong', {}, nameOf(guest)), ': ', result);
    if (failed.at(-1) === guest) lines.splice(failed.length - 1, 0, line);
    else lines.push(line);
  }
  const isWhole = accepted.length === guests.length;
  const summary = `${action} of ${isWhole ? '' : `${accepted.length} of `}${count(guests.length, 'guest')} requested.`;
  const kind = failed.length > 0 ? 'bad' : isWhole ? '' : 'kept';
  if (!isWhole || number === newest) tell([summary, h('ul', {}, lines)], kind);
  refresh();
  return failed;
}

// Ignores a control while its last action runs. The key outlasts the element, which a poll may replace.
export async function once(key, act) {
  if (running.has(key)) return;
  running.add(key);
  try {
    await act();
  } catch (error) {
    tell(failure(error), 'bad');
  } finally {
    running.delete(key);
  }
}

// Returns a button, or null if the user lacks the needed role.
export function button(id, label, needed, act, kind = '') {
  const onclick = () => once(`${location.hash} ${id}`, act);
  return may(needed) ? h('button', { id, type: 'button', class: kind, onclick }, label) : null;
}

export function form(id, act, ...children) {
  const onsubmit = event => {
    event.preventDefault();
    once(`${location.hash} ${id}`, act);
  };
  return h('form', { id, class: 'form', onsubmit }, children);
}

// Asks for confirmation. If a word is given, the user must type it first. Without one, Enter cancels.
export function sure(question, label, { word, details } = {}) {
  const restoreFocus = focusKeeper();
  return new Promise(resolve => {
    const yes = h('button', { value: 'yes', class: 'danger', disabled: Boolean(word) }, label);
    const oninput = event => { yes.disabled = event.target.value.trim() !== word; };
    const typed = word && h('input', { id: 'typed', autocomplete: 'off', autofocus: true, oninput });
    const cancel = h('button', { type: 'button', autofocus: !word, onclick: () => dialog.close() }, 'Cancel');
    const onclose = () => {
      dialog.remove();
      restoreFocus();
      resolve(dialog.returnValue === 'yes');
    };
    const dialog = h('dialog', { 'aria-label': question, onclose }, h('form', { method: 'dialog' },
      h('p', {}, question), details, typed && field(`Type ${word} to confirm`, typed),
      h('div', { class: 'row' }, cancel, yes)));
    document.body.append(dialog);
    dialog.showModal();
  });
}

// After a fast answer, a double click or a held key would hit whatever has taken the button's place.
document.addEventListener('click', event => {
  if (event.detail < 2 || !event.target.closest('button:not(.repeats)')) return;
  event.preventDefault();
  event.stopPropagation();
}, true);
document.addEventListener('keydown', event => event.repeat && event.key === 'Enter' && event.preventDefault(), true);
