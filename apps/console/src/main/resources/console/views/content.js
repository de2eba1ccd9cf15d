// Decodes a key, value or header as text, JSON or binary. User data is never parsed as markup.

import {h} from '../dom.js';
import {t} from '../words.js';
import {jsonOf, tokensOf} from './json.js';

/** Text contains no control characters other than tabs, line breaks and ANSI color escapes. */
const CONTROL = /[\x00-\x08\x0e-\x1a\x1c-\x1f]/;

export function bytesOf(base64) {
  return Uint8Array.from(atob(base64), c => c.charCodeAt(0));
}

export function base64Of(raw) {
  return btoa(Array.from(raw, byte => String.fromCharCode(byte)).join(''));
}

/** Decodes UTF-8 text, or returns null. An excerpt may start or end in the middle of a character. */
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
 * Returns {text} for text. For binary data, returns {number} if the bytes could be a number from Kafka's serializers, otherwise {}.
 * {schema} is the schema ID that schema registry serializers write before the data.
 */
export function contentOf(raw, part = false) {
  const text = textOf(raw, part);
  if (text !== null) return {text};
  const view = new DataView(raw.buffer, raw.byteOffset, raw.length);
  if (raw[0] === 0 && raw.length > 5) {
    const behind = textOf(raw.subarray(5), part);
    if (behind !== null && /^\s*[{[]/.test(behind)) return {text: behind, schema: view.getUint32(1)};
  }
  const id = raw[0] === 0 && raw.length >= 5 ? view.getInt32(1) : 0;
  const number = part
    ? undefined
    : raw.length === 8
      ? view.getBigInt64(0)
      : raw.length === 4
        ? view.getInt32(0)
        : undefined;
  // Eight bytes are more likely a number than a schema ID with three bytes of data.
  return {number, schema: id > 0 && number === undefined ? id : undefined};
}

/** The number of characters of a row that are visible at any width. A match must be within them. */
const SEEN_AT_ONCE = 60;
const ROW_CHARS = 400;

const soughtIn = find =>
  new RegExp(
    find
      .trim()
      .split(/\s+/)
      .map(word => word.replace(/[.*+?^${}()|[\]\\]/g, '\\$&'))
      .join('|'),
    'giu',
  );

/** Renders the excerpt for a row. `from` is its byte offset and `size` is the full size. */
export function brief(raw, size, from, find) {
  if (size === 0) return h('span', {class: 'soft'}, t('emptytext'));
  const {text, number, schema} = contentOf(raw, raw.length < size);
  const rest = from + raw.length < size ? ' …' : '';
  const hit = find.trim() && text !== undefined ? text.search(soughtIn(find)) : -1;
  const begin = hit > SEEN_AT_ONCE ? hit - SEEN_AT_ONCE / 2 : 0;
  if (text === undefined) {
    return h(
      'span',
      {},
      schema === undefined || from > 0 ? binary() : schemaTag(schema),
      h('code', {}, hex(raw.subarray(0, 32)) + (size > 32 ? ' …' : '')),
      number === undefined ? null : h('span', {class: 'soft'}, ` = ${number}`),
    );
  }
  return h(
    'span',
    {},
    schema === undefined ? null : schemaTag(schema),
    from + begin > 0 ? '… ' : '',
    from === 0 && /^\s*(\{\s*"|\[\s*["{[\d])/.test(text)
      ? colored(text, find, ROW_CHARS, begin)
      : marked(text.slice(begin), find),
    rest,
  );
}

/** Renders the excerpt of a record's key or value: its payload or its decoded text, if it has one. */
export function briefOf(record, name, find) {
  const field = record[name + 'Decoded'] === undefined ? name : name + 'Decoded';
  const payload = record[name + 'Payload'] && new TextEncoder().encode(record[name + 'Payload']);
  const excerpt = payload
    ? brief(payload, payload.length, 0, find)
    : brief(bytesOf(record[field]), record[field + 'Size'], record[field + 'From'] ?? 0, find);
  if (field !== name && record[name + 'Schema']) excerpt.prepend(schemaTag(record[name + 'Schema']));
  if (errorOf(record, name)) excerpt.title = errorOf(record, name);
  return excerpt;
}

/** Returns why a key or value is shown as stored, if decoding has failed. */
export function errorOf(record, name) {
  const why = record[name + 'SchemaError'] ?? record[name + 'TypeError'];
  return why && t('rec_schemaerror', {why});
}

export const headerOf = ({value, valueSize}, find) => (valueSize < 0 ? '–' : brief(bytesOf(value), valueSize, 0, find));

/** Returns the value of a record as JSON text, null if it is not JSON, or undefined if the record has only a part of it. */
export function jsonValueOf(record) {
  if (record.valuePayload) return record.valuePayload.endsWith('…') ? undefined : jsonOf(record.valuePayload);
  const field = record.valueDecoded === undefined ? 'value' : 'valueDecoded';
  const raw = bytesOf(record[field] ?? '');
  return raw.length < record[field + 'Size'] ? undefined : jsonOf(contentOf(raw).text ?? '');
}

export const binary = () => h('span', {class: 'tag quiet'}, t('binary'));
export const schemaTag = schema => h('span', {class: 'tag quiet'}, t('schema', {schema}));

/** Returns the text with the search matches highlighted. */
export function marked(text, find) {
  if (!find.trim()) return [text];
  const parts = [];
  let end = 0;
  for (const hit of text.matchAll(soughtIn(find))) {
    parts.push(text.slice(end, hit.index), h('mark', {}, hit[0]));
    end = hit.index + hit[0].length;
  }
  return [...parts, text.slice(end)];
}

export const hasMatch = (text, find) => Boolean(find.trim()) && soughtIn(find).test(text);

/** Renders at most `most` characters of JSON in color and on one line, from index `begin`. */
export function colored(json, find, most, begin = 0) {
  const parts = tokensOf(json.slice(0, begin + most), begin).map(([kind, text]) =>
    kind
      ? h('span', {class: 'json-' + kind}, marked(text, find.replaceAll('":', '" ')))
      : text.replace(/[\t\r\n]+ */g, ' '),
  );
  return json.length > begin + most ? [parts, '…'] : parts;
}

export function hex(raw) {
  return [...raw].map(b => b.toString(16).padStart(2, '0')).join(' ');
}

/** Formats a hex dump with 16 bytes per line. */
export function hexLines(raw) {
  const lines = [];
  for (let i = 0; i < raw.length; i += 16) {
    const line = raw.subarray(i, i + 16);
    lines.push(
      i.toString(16).padStart(6, '0') +
        '  ' +
        hex(line).padEnd(48) +
        ' ' +
        [...line].map(b => (b >= 32 && b < 127 ? String.fromCharCode(b) : '.')).join(''),
    );
  }
  return lines.join('\n');
}

/** Returns a tag for a record that consumers with isolation.level=read_committed cannot read. */
export function mark(record) {
  return record.readCommitted === 'yes'
    ? null
    : h('span', {class: 'tag quiet', title: t(record.readCommitted + 'hint')}, t(record.readCommitted));
}
