// The order of the records view. Each partition is listed in the order of its offsets, and partitions are merged by
// timestamp, as the broker merges its pages. Sorting by timestamp would be possible only after reading the whole topic.

/** Producers' clocks and batches cause small inversions, which need no explanation. */
const USUAL_INVERSION_MS = 5000;

/** Returns an empty list. Records have an `id`, and those that the list already has are ignored. */
export function recordList(isNewestFirst) {
  const way = isNewestFirst ? -1 : 1;
  const ids = new Set();
  /** The records whose places are final. */
  let fixed = [];
  /** The records that follow them, as [rank, record]. A later response can have records that belong between these. */
  let loose = [];

  const unknown = records => records.filter(({id}) => !ids.has(id) && ids.add(id));
  const recordsOf = ranked => ranked.map(([, record]) => record);
  const all = () => [...fixed, ...recordsOf(loose)];

  /** A record's rank is its time, but never precedes that of the record before it in its partition. */
  function merged(records) {
    const ranks = new Map();
    return records
      .toSorted((a, b) => a.partition - b.partition || way * (a.offset - b.offset))
      .map(record => {
        ranks.set(record.partition, Math.max(ranks.get(record.partition) ?? -Infinity, way * record.time));
        return [ranks.get(record.partition), record];
      })
      .sort(([a], [b]) => a - b);
  }

  return {
    all,
    size: () => ids.size,

    /** Adds the records of a page. */
    append(records) {
      loose = merged([...recordsOf(loose), ...unknown(records)]);
    },

    /** Adds records that were written later than all others, and returns how many were new. */
    prepend(records) {
      const fresh = recordsOf(merged(unknown(records)));
      fixed = [...fresh, ...fixed];
      return fresh.length;
    },

    /** Makes the places of the first `n` records final, so that further pages only add rows. */
    fix(n) {
      const more = Math.max(0, n - fixed.length);
      fixed = [...fixed, ...recordsOf(loose.slice(0, more))];
      loose = merged(recordsOf(loose.slice(more)));
    },

    /** Drops all but the first `n` records. */
    keep(n) {
      for (const {id} of all().slice(n)) ids.delete(id);
      fixed = all().slice(0, n);
      loose = [];
    },

    /** Returns how many leading records no later page can displace, given the last response. */
    settled({rest, leaderless, silent}) {
      const last = new Map(loose.map(([rank, {partition}]) => [partition, rank]));
      const unread = rest
        .split(',')
        .map(part => part.split(':').map(Number))
        .filter(([partition]) => partition >= 0 && !leaderless.includes(partition) && !silent.includes(partition))
        .map(([partition, , , reached]) =>
          Math.max(last.get(partition) ?? -Infinity, reached >= 0 ? way * reached : -Infinity),
        );
      const frontier = Math.min(...unread);
      return fixed.length + loose.filter(([rank, {time}]) => rank <= frontier || time < 0).length;
    },

    /** Returns whether the times of listed records visibly contradict the direction of the list. */
    hasInversion: listed =>
      listed.some((record, i) => i > 0 && way * (listed[i - 1].time - record.time) > USUAL_INVERSION_MS),
  };
}
