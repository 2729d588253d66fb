// Guests' names. The cluster speaks in IDs, and operators think in names.

let [names, counts, known, version] = [new Map(), new Map(), '', 0];

export function learnNames(guests) {
  const pairs = guests.filter(guest => guest.name).map(guest => [guest.id, guest.name]);
  const now = JSON.stringify(pairs);
  if (now === known) return;
  [names, counts, known, version] = [new Map(pairs), new Map(), now, version + 1];
  for (const name of names.values()) counts.set(name, (counts.get(name) ?? 0) + 1);
}

export const namesVersion = () => version;

export const titleOf = id => names.has(id) ? `${names.get(id)} (${id})` : id;

const isUnique = id => counts.get(names.get(id)) === 1;

export const nameOf = id => isUnique(id) ? names.get(id) : titleOf(id);

export const nameList = ids => ids.map(nameOf).join(', ');

export const idOf = text => [...names].find(([id, name]) => name === text && isUnique(id))?.[0] ?? text;

// A list of guests as text for an input. The API accepts names, but would take "101" or "vm:101" for an ID.
export const listText = ids => ids
  .map(id => isUnique(id) && !/,|^((vm|ct):)?\d+$/i.test(names.get(id)) ? names.get(id) : id).join(', ');

// Commas separate guests. So do spaces, unless they are part of a name.
export const parseList = text => text.split(',').map(part => part.trim())
  .flatMap(part => counts.has(part) ? [part] : part.split(/\s+/)).filter(Boolean);

// Adds names to the IDs in a text of the cluster. Commands, and IDs that have a name beside them, stay as they are.
export const named = text => text && text.replace(
  /'akkaha [^']*'|\bakkaha [a-z][^.;]*|\((?:vm|ct):\d+\)|\b(?:vm|ct):\d+\b(?! \()/g, titleOf);
