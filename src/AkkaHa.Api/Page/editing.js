// A form that creates an item, or changes the one whose Edit button was pressed.

import { h, hide } from './dom.js';
import { form } from './orders.js';

// 'write' fills the fields with an item. 'save' gets the edited item, or null for a new one, and returns whether it
// has succeeded. 'key' is a field that cannot be changed afterwards.
export function editingForm(id, label, { heading, elements, write, save, key }) {
  const caption = h('h3', {}, heading);
  const submit = h('button', { class: 'primary', id }, label);
  const cancel = h('button', { type: 'button', id: `cancel-${id}`, hidden: true, onclick: () => edit(null) }, 'Cancel');
  const element = form(`${id}-form`, async () => await save(edited) && edit(null),
    caption, elements, h('div', { class: 'row submit' }, submit, cancel));
  let edited = null;
  return { element, edit };

  function edit(item, title) {
    edited = item;
    element.reset();
    [caption.textContent, submit.textContent] = item ? [`Edit ${title}`, 'Save'] : [heading, label];
    hide(cancel, !item);
    if (key) key.readOnly = Boolean(item);
    if (!item) return;
    write(item);
    element.querySelector('select, input:not([readonly])').focus();
  }
}
