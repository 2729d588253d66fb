// Calls the API of the node that served this page, and fails over to another node if that one dies.

const unanswered = 'The node did not answer. The request may have been accepted, so check the status before you retry.';
const unavailable = 503;
let base = '';
let peers = JSON.parse(sessionStorage.getItem('peers') ?? '[]');
let authorization = sessionStorage.getItem('authorization');
let commands = 0;
let isProbing = false;

export class Refused extends Error {
  constructor(status, reason, waitSeconds) { super(reason); Object.assign(this, { status, waitSeconds }); }
}

export async function getSession() {
  // Checking a password is slow on purpose.
  const session = await read('/v1/session', 10000, true);
  // No node lists itself.
  peers = [base, ...session.peers].filter(url => url && url !== location.origin);
  sessionStorage.setItem('peers', JSON.stringify(peers));
  return session;
}

// A password is kept only once a node has accepted it, so that no poll repeats a wrong one.
export async function signIn(name, password) {
  authorization = 'Basic ' + btoa(String.fromCharCode(...new TextEncoder().encode(`${name}:${password}`)));
  try {
    const session = await getSession();
    sessionStorage.setItem('authorization', authorization);
    return session;
  } catch (error) {
    signOut();
    throw error;
  }
}

// The other nodes stay known, since the next sign-in may need them.
export function signOut() {
  authorization = null;
  sessionStorage.removeItem('authorization');
}

export const hasPassword = () => authorization !== null;

export const otherNodes = () => peers;

// The base URL of the node in use; empty for the node that served this page.
export const answering = () => base;

export function getStatus() {
  if (base && !isProbing) returnHome();
  return read('/v1/status', 5000, true);
}

export const get = (path, timeout = 5000) => read(path, timeout, false);

// A command is never retried, because it may already have arrived.
export async function send(method, path, body) {
  try {
    return await ask(base, method, path, body ?? {}, 130000);
  } catch (error) {
    throw error instanceof Refused ? error : new Error(unanswered);
  } finally {
    commands++;
  }
}

// Throttles requests that cost more than the status. The returned function says whether one is due.
export function seldom(pause) {
  let asked = 0;
  return changed => {
    if (!changed && Date.now() - asked < pause) return false;
    asked = Date.now();
    return true;
  };
}

// Changes with every commit, and when a node fails, which the status shows before anything is committed.
const versionOf = ({ committedIndex, votes, stale, nodes }) =>
  JSON.stringify([commands, committedIndex, votes, stale, nodes.map(node => [node.condition, node.reachable])]);

// Fetches again when the cluster has changed or the answer is too old. Returns null if there is no answer; the
// function's 'error' then has the reason.
export function cached(path, maxAge, timeout) {
  const isDue = seldom(maxAge);
  let version, answer, pending;
  return function load(status) {
    const current = versionOf(status);
    if (pending || !isDue(current !== version || answer === null)) return pending ?? Promise.resolve(answer);
    version = current;
    pending = get(path, timeout)
      .then(fresh => { answer = fresh; }, error => { [answer, load.error] = [null, error.message]; })
      .then(() => { pending = null; return answer; });
    return pending;
  };
}

// Runs beside the poll, which must not wait for a dead host.
async function returnHome() {
  isProbing = true;
  await ask('', 'GET', '/v1/status', undefined, 5000).then(() => { base = ''; }, () => {});
  isProbing = false;
}

// Only a read that every live node answers quickly may select the node for later requests.
async function read(path, timeout, selectsNode) {
  const first = base;
  // The current node is retried last: a phone that switches networks aborts its pending requests.
  for (const node of [first, ...['', ...peers].filter(other => other !== first), first]) {
    try {
      const answer = await ask(node, 'GET', path, undefined, timeout);
      if (selectsNode && node !== first) base = node;
      return answer;
    } catch (error) {
      if (!(error instanceof Refused) || (node !== first && error.status === unavailable)) continue;
      // A browser presents its client certificate to another node only when it opens that node's own page.
      if (error.status === 401 && !hasPassword() && node && selectsNode) location.assign(`${node}/${location.hash}`);
      throw error;
    }
  }
  throw new Error('No node is reachable.');
}

async function ask(node, method, path, body, timeout) {
  const response = await fetch(node + path, {
    method,
    headers: {
      'X-AkkaHa-Page': '1',
      ...(authorization && { Authorization: authorization }),
      ...(body && { 'Content-Type': 'application/json' }),
    },
    body: body && JSON.stringify(body),
    credentials: node ? 'omit' : 'same-origin',
    cache: 'no-store',
    signal: AbortSignal.timeout(timeout),
  });
  const text = await response.text();
  const answer = text && (response.headers.get('Content-Type') ?? '').includes('json') ? JSON.parse(text) : text;
  if (response.ok) return answer;
  const reason = answer?.reason ?? `The node answered with ${response.status}.`;
  throw new Refused(response.status, reason, Number(response.headers.get('Retry-After')));
}
