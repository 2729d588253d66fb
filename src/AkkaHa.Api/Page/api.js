// Calls the API of the node that served this page, and fails over to another node if that one dies.

let base = '';
let peers = JSON.parse(sessionStorage.getItem('peers') ?? '[]');
let authorization = sessionStorage.getItem('authorization');

export class Refused extends Error {
  constructor(status, reason) { super(reason); this.status = status; }
}

export function signIn(name, password) {
  const bytes = new TextEncoder().encode(`${name}:${password}`);
  authorization = 'Basic ' + btoa(String.fromCharCode(...bytes));
  sessionStorage.setItem('authorization', authorization);
}

export function signOut() {
  authorization = null;
  sessionStorage.clear();
}

export const hasPassword = () => authorization !== null;

export function remember(others) {
  peers = others;
  sessionStorage.setItem('peers', JSON.stringify(others));
}

export const otherNodes = () => peers;

// The base URL of the node in use; empty for the node that served this page.
export const answering = () => base;

export const get = (path, timeout = 5000) => call('GET', path, undefined, timeout);
export const send = (method, path, body) => call(method, path, body ?? {}, 130000);

// Throttles requests that cost more than the status. The returned function says whether one is due.
export function seldom(pause) {
  let asked = 0;
  return changed => {
    if (!changed && Date.now() - asked < pause) return false;
    asked = Date.now();
    return true;
  };
}

// Fetches again when the cluster has changed or the answer is too old. Returns null if there is no answer.
export function cached(path, maxAge, timeout) {
  const isDue = seldom(maxAge);
  let version, answer;
  return async status => {
    const current = `${status.committedIndex} ${status.votes} ${status.stale}`;
    if (isDue(current !== version || answer === null)) answer = await get(path, timeout).catch(() => null);
    version = current;
    return answer;
  };
}

async function call(method, path, body, timeout) {
  try {
    return await ask(base, method, path, body, timeout);
  } catch (error) {
    // Only reads are retried, because a command may already have arrived.
    if (error instanceof Refused || method !== 'GET') throw error instanceof Refused ? error : new Error('The node did not answer. The request may have been accepted, so check the status before you retry.');
    // The current node is retried last: a phone that switches networks aborts its pending requests.
    for (const other of [...['', ...peers].filter(o => o !== base), base]) {
      try {
        const answer = await ask(other, method, path, body, timeout);
        base = other;
        return answer;
      } catch (again) {
        // A browser presents its client certificate to another node only when it opens that node's own page.
        if (again instanceof Refused && again.status === 401 && !hasPassword() && other) location.assign(other + '/' + location.hash);
      }
    }
    throw new Error('No node is reachable.');
  }
}

async function ask(node, method, path, body, timeout) {
  const response = await fetch(node + path, {
    method,
    headers: { 'X-AkkaHa-Page': '1', ...(authorization && { Authorization: authorization }), ...(body && { 'Content-Type': 'application/json' }) },
    body: body && JSON.stringify(body),
    credentials: node ? 'omit' : 'same-origin',
    cache: 'no-store',
    signal: AbortSignal.timeout(timeout),
  });
  const text = await response.text();
  const answer = text && (response.headers.get('Content-Type') ?? '').includes('json') ? JSON.parse(text) : text;
  if (!response.ok) throw new Refused(response.status, answer?.reason ?? `The node answered with ${response.status}.`);
  return answer;
}
