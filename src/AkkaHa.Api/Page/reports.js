// Saves a report as a file. A plain link would not carry the password.

import { get } from './api.js';
import { download } from './dom.js';
import { button } from './orders.js';

export const downloads = (path, name) => [
  button('save-markdown', 'Download report', 'viewer',
    async () => download(`${name}.md`, await get(`${path}/markdown`))),
  button('save-json', 'Download JSON', 'viewer',
    async () => download(`${name}.json`, `${JSON.stringify(await get(path), null, 2)}\n`)),
];
