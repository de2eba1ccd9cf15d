// Prints every count. A response names the counts that omit something in the member `partial` of their object, and `parse`
// marks these numbers. However a view prints one, it reads "at least N", or "unknown" if the known parts add up to nothing.
// io.dure.admin.Total applies the same rule on the command line.

import {h} from './dom.js';
import {t} from './words.js';

/** Arithmetic and comparisons see the known part. It never equals zero, so nothing is called empty because of it. */
class LowerBound extends Number {
  constructor(known, reason) {
    super(known);
    this.reason = reason;
  }

  toString() {
    return count(this);
  }

  toLocaleString() {
    return count(this);
  }
}

export const isPartial = n => n instanceof LowerBound;

/** Parses a response, or JSON that contains one. */
export const parse = text =>
  JSON.parse(text, (_, value) => {
    for (const [name, reason] of Object.entries(value?.partial ?? {}))
      if (typeof value[name] === 'number') value[name] = new LowerBound(value[name], reason);
    return value;
  });

/** Returns `n`, which covers the same things as the count `source`, and therefore has its omissions. */
export const derived = (source, n) => (isPartial(source) ? new LowerBound(n, source.reason) : n);

/** Returns a count that the view has added up itself, and that omits something if `isIncomplete`. */
export const summed = (n, isIncomplete) => (isIncomplete ? new LowerBound(n, 'unmeasured') : n);

/** Without a controller, the metadata does not show which brokers, leaders and replicas have failed since. */
export const isCurrent = pulse => pulse?.quorum?.leader >= 0;

/** Shows the state of leaders or replicas, if it is known. */
export const ifCurrent = (pulse, value) => (isCurrent(pulse) ? value : h('span', {class: 'soft'}, t('unknown')));

/** Formats a number with `format`. It is unknown if it is missing or negative. */
export function figure(n, format = whole) {
  if (!(n >= 0) || n === null || (isPartial(n) && Number(n) === 0)) return t('unknown');
  return isPartial(n) ? t('atleast', {n: format(Number(n))}) : format(n);
}

/** Formats a count or an offset. It does not apply if it is negative. */
export const count = n => (n < 0 ? '–' : figure(n));

export const bytes = n => figure(n, size);

/** Returns a note for each reason why the counts of a list are partial. */
export const omissions = (...counts) =>
  [...new Set(counts.filter(isPartial).map(n => n.reason))].map(reason =>
    h('p', {class: 'soft'}, t('omits_' + reason)),
  );

const whole = n => Math.round(n).toLocaleString();

function size(n) {
  const units = ['B', 'KB', 'MB', 'GB', 'TB'];
  let unit = 0;
  while (n >= 1000 && unit < units.length - 1) {
    n /= 1024;
    unit++;
  }
  return (unit === 0 ? Math.round(n) : n.toFixed(n < 10 ? 1 : 0)) + ' ' + units[unit];
}
