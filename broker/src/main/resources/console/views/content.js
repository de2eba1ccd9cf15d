// What the bytes of a key, a value or a header say: text, JSON, or neither. Users' text stays text.

import {h} from '../dom.js';
import {t} from '../words.js';

/** Beside tabs, line ends and the escapes of coloured logs, text has no control characters. */
const CONTROL = /[\x00-\x08\x0e-\x1a\x1c-\x1f]/;

export function bytesOf(base64) {
  return Uint8Array.from(atob(base64), (c) => c.charCodeAt(0));
}

/** The text in UTF-8, or null. Of a part of the whole, a letter may be cut off at either end. */
function textOf(raw, part) {
  let begin = 0;
  while (part && begin < 3 && (raw[begin] & 0xc0) === 0x80) begin++;
  try {
    const text = new TextDecoder('utf-8', {fatal: true, ignoreBOM: true}).decode(raw.subarray(begin), {stream: part});
    return CONTROL.test(text) ? null : text;
  } catch {
    return null;
  }
}

/**
 * {text}, or nothing where it is binary: then with {number}, if the bytes may be one as Kafka's serializers write it.
 * {schema} is the number that writers with a schema registry put before their text.
 */
export function contentOf(raw, part = false) {
  const text = textOf(raw, part);
  if (text !== null) return {text};
  const view = new DataView(raw.buffer, raw.byteOffset, raw.length);
  if (raw[0] === 0 && raw.length > 5) {
    const behind = textOf(raw.subarray(5), part);
    if (behind !== null && /^\s*[{[]/.test(behind)) return {text: behind, schema: view.getUint32(1)};
  }
  if (part) return {};
  return raw.length === 8 ? {number: view.getBigInt64(0)} : raw.length === 4 ? {number: view.getInt32(0)} : {};
}

/** Letters of a list's line that are seen whatever its width: what was found has to be among them. */
const SEEN_AT_ONCE = 60;

const soughtIn = (find) => new RegExp(find.replace(/[.*+?^${}()|[\]\\]/g, '\\$&'), 'giu');

/** A line of a list: an excerpt from a byte on, of so many. */
export function brief(raw, size, from, find) {
  if (size === 0) return h('span', {class: 'soft'}, t('emptytext'));
  const {text, number, schema} = contentOf(raw, raw.length < size);
  const rest = from + raw.length < size ? ' …' : '';
  const hit = find && text !== undefined ? text.search(soughtIn(find)) : -1;
  const begin = hit > SEEN_AT_ONCE ? hit - SEEN_AT_ONCE / 2 : 0;
  if (text === undefined) {
    return h('span', {}, binary(), h('code', {}, hex(raw.subarray(0, 32)) + (size > 32 ? ' …' : '')), number === undefined ? null : h('span', {class: 'soft'}, ` = ${number}`));
  }
  return h('span', {}, schema === undefined ? null : schemaTag(schema), from + begin > 0 ? '… ' : '', marked(text.slice(begin), find), rest);
}

export const binary = () => h('span', {class: 'tag quiet'}, t('binary'));
export const schemaTag = (schema) => h('span', {class: 'tag quiet'}, t('schema', {schema}));

/** The text with what was sought in it marked. */
export function marked(text, find) {
  if (!find) return [text];
  const parts = [];
  let end = 0;
  for (const hit of text.matchAll(soughtIn(find))) {
    parts.push(text.slice(end, hit.index), h('mark', {}, hit[0]));
    end = hit.index + hit[0].length;
  }
  return [...parts, text.slice(end)];
}

/** JSON over several lines, or null where it is none. Numbers stay as they are written, however long. */
export function pretty(text) {
  if (!/^\s*[{[]/.test(text)) return null;
  try { JSON.parse(text); } catch { return null; }
  const out = [];
  let depth = 0;
  let before = '';
  for (const [token] of text.matchAll(/"(?:[^"\\]|\\.)*"|[{}[\],:]|[^\s{}[\],:"]+/g)) {
    const closes = token === '}' || token === ']';
    if (closes) depth--;
    const empty = closes && (before === '{' || before === '[');
    if (!empty && (closes || ['{', '[', ','].includes(before))) out.push('\n' + '  '.repeat(depth));
    out.push(token === ':' ? ': ' : token.includes('\\u') ? JSON.stringify(JSON.parse(token)) : token);
    if (token === '{' || token === '[') depth++;
    before = token;
  }
  return out.join('');
}

export function hex(raw) {
  return [...raw].map((b) => b.toString(16).padStart(2, '0')).join(' ');
}

/** Sixteen bytes a line, as people know it. */
export function hexLines(raw) {
  const lines = [];
  for (let i = 0; i < raw.length; i += 16) {
    const line = raw.subarray(i, i + 16);
    lines.push(i.toString(16).padStart(6, '0') + '  ' + hex(line).padEnd(48) + ' ' + [...line].map((b) => (b >= 32 && b < 127 ? String.fromCharCode(b) : '.')).join(''));
  }
  return lines.join('\n');
}

/** What consumers with isolation.level=read_committed are given of it, where that is not the record. */
export function mark(record) {
  return record.readCommitted === 'yes' ? null : h('span', {class: 'tag quiet', title: t(record.readCommitted + 'hint')}, t(record.readCommitted));
}
