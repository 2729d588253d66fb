// The sign-in form. After wrong passwords it waits as long as the node demands.

import { Refused, signIn } from './api.js';
import { field, h } from './dom.js';

export const trust = 'Import /etc/akkaha/ca.pem of any node into your browser as a trusted authority. '
  + 'It then shows no warning, and this page continues from another node when its own fails.';

export function signInForm(reason, onSignedIn) {
  const name = h('input', { name: 'name', id: 'name', autocomplete: 'username', required: true });
  const password = h('input', {
    name: 'password', id: 'password', type: 'password', autocomplete: 'current-password', required: true,
  });
  const problem = h('p', { id: 'sign-in-problem', class: 'banner warn', role: 'alert', hidden: !reason }, reason);
  const submit = h('button', { id: 'sign-in', class: 'primary' }, 'Sign in');
  const help = h('details', {}, h('summary', {}, 'Has your browser warned about the certificate?'), trust);
  return h('form', { class: 'form sign-in', onsubmit }, h('h1', {}, 'Sign in'), problem,
    field('User name', name), field('Password', password), submit, location.protocol === 'https:' && help);

  async function onsubmit(event) {
    event.preventDefault();
    submit.disabled = true;
    try {
      onSignedIn(await signIn(name.value, password.value));
    } catch (error) {
      const isWait = error instanceof Refused && error.status === 429;
      problem.textContent = isWait ? 'too many failed sign-ins; this password was not checked' : error.message;
      problem.hidden = false;
      password.focus();
      password.select();
      countDown(error.waitSeconds);
    }
  }

  // A disabled button also disables Enter.
  function countDown(seconds) {
    submit.disabled = seconds > 0;
    submit.textContent = seconds > 0 ? `Wait ${seconds} s` : 'Sign in';
    if (seconds > 0) setTimeout(countDown, 1000, seconds - 1);
  }
}
