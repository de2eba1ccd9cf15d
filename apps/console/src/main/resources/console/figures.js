// The rule for figures with unknown parts, which io.dure.admin.Total applies on the command line. A part is unknown if it
// is missing or negative. A total that omits such a part is shown as "at least N", or as "unknown" if the other parts add
// up to nothing. It is never shown as exact or as zero, and nothing is called healthy or empty because of it.

import {count} from './dom.js';
import {t} from './words.js';

const isKnown = n => typeof n === 'number' && n >= 0;

/** Formats a total, which omits `unknownParts` parts (a number or a boolean). */
export function figure(n, unknownParts = 0, format = count) {
  if (!isKnown(n) || (unknownParts && n === 0)) return t('unknown');
  return unknownParts ? t('atleast', {n: format(n)}) : format(n);
}

/** Adds up parts, of which some may be unknown, and formats the total. */
export function sumOf(parts, format = count) {
  const known = parts.filter(isKnown);
  const sum = known.reduce((a, b) => a + b, 0);
  return figure(sum, parts.length - known.length, format);
}
