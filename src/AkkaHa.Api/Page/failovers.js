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
  // Versions before 0.4.0 record only the detection.
  const silent = last('node-silent') ?? last('node-unreachable');
  return { node, isOrdered, began: at(silent ?? lost), lost, proven, recovered: [] };
}

// The end of each step, in milliseconds.
export const timeline = ({ isOrdered, lost, proven, recovered }) => [
  !isOrdered && ['detected', at(lost)], proven && ['fenced', at(proven)],
  recovered.length > 0 && ['guests started', Math.max(...recovered.map(at))],
].filter(Boolean);
