// Edits a guest's definition. What others change meanwhile is kept, and a change of the same setting is a conflict.

import { cached, get, Refused, send } from './api.js';
import { h, showNew, warning } from './dom.js';
import { titleOf } from './names.js';
import { tell } from './notice.js';
import { forceBox } from './options.js';
import { downtimeOffer, failure, forcible, form, may } from './orders.js';
import { settingsFields } from './settings.js';

export function build(root, id) {
  if (!may('admin')) {
    root.append(h('h1', {}, `Edit ${titleOf(id)}`), h('p', {}, 'Only an admin may edit guests.'));
    return () => {};
  }

  const path = `/v1/resources/${id}`;
  const [head, fields, force] = [h('div'), settingsFields(), forceBox()];
  const editor = form('edit-guest', () => forcible(force.isSet(), save), fields.elements, force.element,
    h('div', { class: 'row submit' }, h('button', { class: 'primary', id: 'save' }, 'Save')));
  editor.hidden = true;
  root.append(head, editor);
  const [getResource, getGroups] = [cached(path, 10000), cached('/v1/groups', 10000)];
  let digest = -1;

  return async ({ status }) => {
    const [resource, groups] = await Promise.all([getResource(status), getGroups(status), force.follow(status)]);
    showNew(head, resource ? '' : getResource.error, error => [
      h('p', {}, h('a', { href: `#/guest/${id}` }, `← ${titleOf(id)}`)), h('h1', {}, `Edit ${titleOf(id)}`),
      error && warning(error),
    ]);
    if (groups) fields.offerGroups(Object.keys(groups));
    if (resource) follow(resource);
  };

  // A poll that was under way during a save may bring an older definition.
  function follow(resource) {
    if (resource.digest <= digest) return;
    digest = resource.digest;
    fields.follow(resource.guest);
    editor.hidden = false;
  }

  async function save(isForced, offers, allowDowntime) {
    if (fields.conflict()) {
      fields.conflict().focus();
      return tell('Not saved: someone else has changed the same setting. Choose which value to keep.', 'bad');
    }
    const sent = digest;
    try {
      await send('PATCH', `${path}?digest=${sent}&force=${isForced}`, { ...fields.changes(), allowDowntime });
    } catch (error) {
      if (error instanceof Refused) await get(path).then(follow, () => {});
      const isOvertaken = error instanceof Refused && digest !== sent;
      if (isOvertaken) return save(isForced, offers, allowDowntime);
      return tell(failure(error, { ...downtimeOffer(() => save(isForced, offers, true)), ...offers }), 'bad');
    }
    tell(`${titleOf(id)} saved.`);
    location.hash = `#/guest/${id}`;
  }
}
