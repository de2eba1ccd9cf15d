// The metric samples of all brokers at several resolutions, and their combination into cluster-wide values.

/** The finest resolution. */
const RECENT_MS = 2000;

export function sampleStore() {
  /** Broker ID -> resolution in ms -> {everyMs, spanMs, rows}. Each row is an object keyed by column. */
  const brokers = new Map();
  let responding = [];
  let since = 0;

  /** Adds the response to a request for the samples after `since()`. */
  function add(nodes) {
    for (const {node, history} of nodes) {
      if (!brokers.has(node)) brokers.set(node, new Map());
      for (const {everyMs, spanMs, rows} of [history, ...history.coarse]) {
        const added = rows.map(row => Object.fromEntries(history.columns.map((column, i) => [column, row[i]])));
        const kept = (brokers.get(node).get(everyMs)?.rows ?? []).filter(row => !added.length || row.t < added[0].t);
        brokers.get(node).set(everyMs, {everyMs, spanMs, rows: kept.concat(added).slice(-spanMs / everyMs)});
      }
    }
    // A broker that has not responded for a while has samples that were never requested.
    const now = nodes.map(({node}) => node);
    const newest = nodes.flatMap(({node}) => brokers.get(node).get(RECENT_MS).rows.at(-1)?.t ?? []);
    since =
      (now.join() === responding.join() || since === 0) && newest.length
        ? Math.max(0, Math.min(...newest) - RECENT_MS)
        : 0;
    responding = now;
  }

  /** Returns the slots of the last `rangeMs`, at the finest resolution that covers the range or the whole history, and the responding brokers that have it. */
  function select(rangeMs) {
    const all = [...brokers]
      .flatMap(([node, resolutions]) => [...resolutions.values()].map(series => ({node, ...series})))
      .filter(({rows}) => rows.length);
    if (!all.length) return {everyMs: RECENT_MS, slots: [], nodes: []};
    const end = Math.max(...all.map(({rows}) => rows.at(-1).t));
    const spanMs = Math.min(rangeMs, end - Math.min(...all.map(({rows}) => rows[0].t)));
    all.sort((a, b) => a.everyMs - b.everyMs);
    const {everyMs} = all.find(series => series.spanMs >= spanMs) ?? all.at(-1);
    const chosen = all.filter(series => series.everyMs === everyMs);
    // The latest slot may lack brokers that have not taken their sample yet.
    const slots = join(chosen, everyMs).filter(slot => slot.t >= end - rangeMs && end - slot.t >= RECENT_MS);
    return {everyMs, slots, nodes: chosen.map(({node}) => node).filter(node => responding.includes(node))};
  }

  return {add, select, since: () => since};
}

/** Merges the rows of several brokers into slots of one interval, with the sum and the maximum of each column. */
function join(all, everyMs) {
  const slots = new Map();
  for (const {rows} of all) {
    for (const [at, row] of new Map(rows.map(each => [Math.floor(each.t / everyMs), each]))) {
      const slot = slots.get(at) ?? {t: at * everyMs, sum: {}, max: {}};
      for (const [name, value] of Object.entries(row)) {
        slot.sum[name] = (slot.sum[name] ?? 0) + value;
        slot.max[name] = Math.max(slot.max[name] ?? 0, value);
      }
      slots.set(at, slot);
    }
  }
  return [...slots.values()].sort((a, b) => a.t - b.t);
}
