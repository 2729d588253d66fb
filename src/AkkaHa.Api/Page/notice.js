// The result of the last command. It floats above the page, so that no button moves under the pointer.

import { h, show } from './dom.js';

const notice = document.getElementById('notice');
let timer;

export function dismiss() {
  if (notice.contains(document.activeElement)) document.getElementById('content').focus({ preventScroll: true });
  notice.hidden = true;
}

// The kinds 'bad' and 'kept' stay until they are closed.
export function tell(content, kind = '') {
  clearTimeout(timer);
  show(notice, h('div', {}, content), h('button', { type: 'button', id: 'dismiss', onclick: dismiss }, 'Close'));
  notice.className = kind;
  notice.hidden = false;
  if (!kind) timer = setTimeout(dismiss, 6000);
}
