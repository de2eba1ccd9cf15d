// Shows the lines that differ between two versions of a schema.

import {h} from '../dom.js';
import {t, addWords} from '../words.js';
import {hasMembers, jsonOf, membersOf} from './json.js';

addWords({
  en: {sc_same: 'The texts differ only in their layout.', sc_unchanged: '… {n} unchanged'},
  ko: {sc_same: '두 텍스트는 배치만 다릅니다.', sc_unchanged: '… 변경 없는 줄 {n}개'},
});

const MAX_LINE_CHARS = 80;
const MAX_INDENT_CHARS = 40;
const CONTEXT_LINES = 2;
/** Limits the table of the comparison. Beyond it, the differing middle is shown as removed and added. */
const MAX_CELLS = 16_000_000;

/** Formats JSON with one line for each member, unless the whole value is nested and fits on one. */
function indented(json, indent = '', isExpanded = false) {
  const isShort = json.length <= MAX_LINE_CHARS && !isExpanded;
  if (!hasMembers(json) || isShort || indent.length > MAX_INDENT_CHARS) return json;
  const inner = indent + '  ';
  const members = [...membersOf(json)].map(
    ([name, value]) =>
      inner +
      (json[0] === '{' ? JSON.stringify(name) + ': ' : '') +
      indented(value, inner, name === 'fields' || name === 'properties'),
  );
  return `${json[0]}\n${members.join(',\n')}\n${indent}${json.at(-1)}`;
}

/** Returns the text of a schema as it is shown. */
export const schemaText = schema => (jsonOf(schema) ? indented(jsonOf(schema), '', true) : schema);

/** The comma after a member says only that another follows. */
const essence = line => line.replace(/\s+/g, '').replace(/,$/, '');

/** Returns [mark, line] for each line of a longest common subsequence and of what surrounds it. */
function compared(before, after) {
  const [a, b] = [before.map(essence), after.map(essence)];
  let first = 0;
  let [endA, endB] = [a.length, b.length];
  while (first < endA && first < endB && a[first] === b[first]) first++;
  while (endA > first && endB > first && a[endA - 1] === b[endB - 1]) [endA, endB] = [endA - 1, endB - 1];
  const width = endB - first + 1;
  const fits = (endA - first + 1) * width <= MAX_CELLS;
  const lengths = new Uint16Array(fits ? (endA - first + 1) * width : 0);
  const common = (i, j) => lengths[(i - first) * width + j - first] ?? 0;
  for (let i = endA - 1; fits && i >= first; i--)
    for (let j = endB - 1; j >= first; j--)
      lengths[(i - first) * width + j - first] =
        a[i] === b[j] ? common(i + 1, j + 1) + 1 : Math.max(common(i + 1, j), common(i, j + 1));
  const lines = after.slice(0, first).map(line => [' ', line]);
  for (let i = first, j = first; i < endA || j < endB;) {
    if (i < endA && j < endB && a[i] === b[j]) {
      lines.push([' ', after[j++]]);
      i++;
    } else if (j === endB || (i < endA && common(i + 1, j) >= common(i, j + 1))) lines.push(['-', before[i++]]);
    else lines.push(['+', after[j++]]);
  }
  return lines.concat(after.slice(endB).map(line => [' ', line]));
}

/** Returns an element with the changed lines and their neighbors. */
export function changesOf(before, after) {
  const linesOf = schema =>
    schemaText(schema)
      .split('\n')
      .filter(line => line.trim());
  const lines = compared(linesOf(before), linesOf(after));
  if (lines.every(([mark]) => mark === ' ')) return h('p', {class: 'soft'}, t('sc_same'));
  const element = h('pre', {class: 'value schema-changes', tabindex: 0});
  let skipped = 0;
  const endGap = () => {
    if (skipped > 0) element.append(h('span', {class: 'soft'}, t('sc_unchanged', {n: skipped})));
    skipped = 0;
  };
  lines.forEach(([mark, line], i) => {
    if (lines.slice(Math.max(0, i - CONTEXT_LINES), i + CONTEXT_LINES + 1).every(([near]) => near === ' ')) skipped++;
    else {
      endGap();
      element.append(h({'+': 'ins', '-': 'del', ' ': 'span'}[mark], {}, `${mark} ${line}`));
    }
  });
  endGap();
  return element;
}
