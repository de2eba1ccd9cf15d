// Groups events into incidents: a change of a broker with its consequences, or a burst of similar events.

/** The replicas and the controller can notice a failure before the broker is declared offline. */
const LEAD_MS = 30_000;
/** The longest pause within an incident, for an event that names its broker and for any other event. */
const NAMED_MS = 90_000;
const UNNAMED_MS = 15_000;

/** For each event that opens an incident: the kinds of its consequences, and the fact in which they name the broker. */
const ARRIVAL = {COPY_IN_STEP: 'to', LEADER_HOME: 'to', LEADER_MOVED: 'to', LEADER_FOUND: 'to'};
const DEPARTURE = {LEADER_HOME: 'from', LEADER_MOVED: 'from', CONTROLLER_MOVED: 'from'};
const CONSEQUENCES = {
  BROKER_AWAY: {
    LEADER_DIED: 'from',
    LEADER_MOVED: 'from',
    LEADER_MISSING: 'from',
    CONTROLLER_MOVED: 'from',
    COPY_BEHIND: 'to',
  },
  BROKER_DRAINED: DEPARTURE,
  BROKER_DECOMMISSIONED: {...DEPARTURE, MOVE_BEGUN: 'from'},
  BROKER_IN_SERVICE: ARRIVAL,
  BROKER_BACK: ARRIVAL,
  BROKER_JOINED: {...ARRIVAL, MOVE_BEGUN: 'to', MOVE_DONE: 'to'},
};
/** These also follow from an incident of another broker. A problem of another broker is never folded. */
const RECOVERY = ['LEADER_FOUND', 'COPY_IN_STEP', 'LEADER_HOME', 'LEADER_MOVED'];

/** Returns whether a broker has a replica both before and after a reassignment. */
const keeps = ({from, to}, broker) => [from, to].every(replicas => replicas.split(', ').includes(broker));
const names = (cause, event) =>
  event.facts[CONSEQUENCES[cause.kind][event.kind]]?.split(', ').includes(cause.facts.broker) &&
  !(event.kind === 'MOVE_BEGUN' && keeps(event.facts, cause.facts.broker));
const subjectOf = ({kind, facts}) => (/^(COPY|MOVE)_/.test(kind) ? kind.slice(0, 5) + facts.to : 'leaders');
/** Returns whether two brokers failed, returned or joined together. */
const coincides = (older, newer) =>
  older.kind === newer.kind && older.facts.broker !== newer.facts.broker && newer.at - older.at < UNNAMED_MS;
const pauseMs = (incident, event) => event.at - Math.max(incident.cause.at, incident.details.at(-1)?.at ?? 0);
/** A returning broker gets back its own partitions. Others come from a later change, such as a reassignment. */
const isLaterChange = ({cause}, event) =>
  cause.kind === 'BROKER_BACK' && event.kind === 'LEADER_MOVED' && event.at - cause.at >= UNNAMED_MS;

/** Returns the entries {cause, details} for events in order, newest first. A burst has no cause. */
export function incidents(events) {
  const ofBrokers = events.filter(e => e.kind in CONSEQUENCES).map(cause => ({cause, details: []}));
  const entries = [];
  /** The latest incident and those that coincide with it, the newest first. */
  let current = [];
  let next = 0;
  /** The latest problem or reassignment of each subject, as {id, incident}. */
  const problems = new Map();
  for (const event of events) {
    if (event === ofBrokers[next]?.cause) {
      current = [ofBrokers[next], ...current.filter(({cause}) => coincides(cause, event))];
      entries.push(ofBrokers[next++]);
      continue;
    }
    // A recovery must not be hidden in an incident that is older than its problem.
    const problem = /LEADER_FOUND|COPY_IN_STEP|MOVE_DONE/.test(event.kind) && problems.get(subjectOf(event));
    const candidates = current.filter(
      it => !isLaterChange(it, event) && (!problem || problem.incident === it || problem.id < it.cause.id),
    );
    const incident =
      ofBrokers.slice(next).find(it => names(it.cause, event) && announces(event, it.cause, events)) ??
      candidates.find(it => names(it.cause, event) && pauseMs(it, event) < NAMED_MS) ??
      candidates.find(it => event.kind === 'MOVE_DONE' && it === problem?.incident) ??
      candidates.find(it => RECOVERY.includes(event.kind) && pauseMs(it, event) < UNNAMED_MS);
    if (/LEADER_MISSING|COPY_BEHIND|MOVE_BEGUN/.test(event.kind))
      problems.set(subjectOf(event), {id: event.id, incident});
    const burst = entries.at(-1)?.cause ? null : entries.at(-1)?.details;
    if (incident) incident.details.push(event);
    else if (burst && isSimilar(burst.at(-1), event)) burst.push(event);
    else entries.push({details: [event]});
  }
  return entries.reverse();
}

/** Returns whether an event is an early sign of a failure, from which the broker did not recover in between. */
function announces(event, cause, events) {
  const isRecovery = ({id, kind, facts}) =>
    id > event.id &&
    id < cause.id &&
    /COPY_IN_STEP|BROKER_BACK/.test(kind) &&
    (facts.to ?? facts.broker) === cause.facts.broker;
  return cause.kind === 'BROKER_AWAY' && cause.at - event.at < LEAD_MS && !events.some(isRecovery);
}

function isSimilar(last, event) {
  const family = ({kind}) => (/MOVE_|LEADER_HOME|LEADER_MOVED/.test(kind) ? 'BALANCING' : kind);
  return family(last) === family(event) && event.at - last.at < UNNAMED_MS;
}
