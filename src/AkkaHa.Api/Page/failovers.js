// Finds the failovers in a history, from the kinds and subjects of its events.

const at = event => new Date(event.at).getTime();
const runs = ['resource-started', 'resource-adopted', 'resource-handed-over'];
const steps = ['resource-placed', 'resource-released', 'resource-error', 'operator-command'];
const nodeSteps = ['fence-confirmed', 'fence-power-ordered', 'fence-power-ended', 'node-admitted'];
const minute = 60000;

// A failover lasts from when a node was last heard, or is ordered off, until its last recovered guest runs.
export function failoversIn(events) {
  const found = events.flatMap((event, index) => failure(events, event, index) ?? []);
  const byProof = new Map(found.map(failover => [failover.proven, failover]));
  const [isRunning, pending] = [new Map(), new Map()];
  let last;
  for (const event of events) {
    last = byProof.get(event) ?? last;
    const { kind, subject } = event;
    if (!runs.includes(kind) && !steps.includes(kind)) continue;
    // A guest that is placed without having stopped has gone down with its node. For one that started before the
    // oldest event, assume that only soon after the proof.
    if (kind === 'resource-placed' && last && (isRunning.get(subject) ?? at(event) - at(last.proven) < minute)) {
      pending.set(subject, last);
      last.placed.push(subject);
    }
    if (kind === 'resource-started') pending.get(subject)?.recovered.push(event);
    // A start that follows an operator's command does not count as a recovery.
    if (kind === 'resource-started' || kind === 'operator-command') pending.delete(subject);
    isRunning.set(subject, runs.includes(kind) || (kind === 'operator-command' && isRunning.get(subject) === true));
  }
  return found;
}

function failure(events, lost, index) {
  const isOrdered = lost.kind === 'fence-power-ordered';
  if (!isOrdered && lost.kind !== 'node-lost') return null;
  const node = lost.subject;
  const next = events.slice(index + 1).find(e => e.subject === node && nodeSteps.includes(e.kind));
  const proven = next?.kind === 'fence-confirmed' ? next : undefined;
  // Only a power-off is followed by a proof.
  if (isOrdered && !proven) return null;
  const last = kind => events.slice(0, index)
    .findLast(e => e.kind === kind && e.subject === node && at(lost) - at(e) < minute);
  // The last heartbeat is not always known.
  const silent = last('node-silent') ?? last('node-unreachable');
  const isOver = events.slice(index + 1).some(e => e.subject === node && e.kind === 'node-admitted');
  return { node, isOrdered, isOver, began: at(silent ?? lost), lost, proven, placed: [], recovered: [] };
}

// Whether a drill has taken the node down: one had begun, and still had events afterwards.
export function isDrill({ node, lost }, drills, events) {
  const began = drill => new Date(drill.date).getTime();
  const own = drills.filter(drill => drill.node === node).sort((a, b) => began(a) - began(b));
  const [last, next] = [own.findLast(drill => began(drill) <= at(lost)), own.find(drill => began(drill) > at(lost))];
  const isOfLast = event => event.kind.startsWith('drill') && event.subject === node && !(next && at(event) >= began(next));
  return last !== undefined && (last.result === 'OPEN' || events.some(event => at(event) > at(lost) && isOfLast(event)));
}

// The end of each step, in milliseconds.
export const timeline = ({ isOrdered, lost, proven, recovered }) => [
  !isOrdered && ['detected', at(lost)], proven && ['fenced', at(proven)],
  recovered.length > 0 && ['guests started', Math.max(...recovered.map(at))],
].filter(Boolean);
