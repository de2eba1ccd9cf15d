// Exports the listed records with their complete content, as JSON lines or CSV.

import {h, bytes, count} from '../dom.js';
import {actionDialog} from '../dialog.js';
import {printable, printableLines} from '../printable.js';
import {t, tn} from '../words.js';
import {base64Of, bytesOf, contentOf} from './content.js';
import {download, recordLoader} from './record-io.js';

/** The file is assembled in the browser's memory. */
const MAX_CHARACTERS = 256 << 20;
const FIELDS = ['key', 'value', 'keyDecoded', 'valueDecoded'];
const COLUMNS = [
  'topic',
  'partition',
  'offset',
  'timestamp',
  'key',
  'key_encoding',
  'value',
  'value_encoding',
  'headers',
];

/** A formula at the start of a cell, or after a character at which a spreadsheet with another separator starts a cell. */
const FORMULA = /(^|[;\t\r\n])(?=(?:"|[^\S\t\r\n])*[=+\-@＝＋－＠])/g;

/**
 * @param records the listed records, which may be truncated
 * @param complete whether the list contains all results
 * @param command returns the equivalent command line, with or without uncommitted records
 */
export function exportDialog({topic, topicId, records, types, complete, command}) {
  const status = h('p', {class: 'soft', role: 'status'});
  const say = text => {
    status.textContent = text;
  };
  const {dialog} = actionDialog({
    title: t('rec_exporttitle'),
    button: t('rec_export'),
    fields: [
      h('p', {}, tn('rec_exportcount', records.length)),
      complete ? null : h('p', {class: 'warntext'}, t('rec_exportmore')),
      h(
        'label',
        {class: 'field'},
        t('rec_format'),
        h(
          'select',
          {name: 'format'},
          h('option', {value: 'jsonl'}, t('rec_jsonl')),
          h('option', {value: 'csv'}, t('rec_csv')),
        ),
      ),
      status,
    ],
    command: () => command(records.some(record => record.readCommitted !== 'yes')),
    async submit(data) {
      const csv = data.get('format') === 'csv';
      // Excel needs the byte order mark to recognize UTF-8.
      const lines = csv ? ['\ufeff' + csvLine(COLUMNS)] : [];
      let size = 0;
      for (const [i, listed] of inLogOrder(records).entries()) {
        say(t('rec_exported', {n: count(i + 1), all: count(records.length)}));
        const record = await completed(
          listed,
          recordLoader(
            {topic, topicId, partition: listed.partition, offset: listed.offset, ...types},
            say,
            () => dialog.open,
          ),
        );
        if (!dialog.open) return;
        lines.push(csv ? csvLine(csvCells(topic, record)) : jsonLine(topic, record));
        size += lines.at(-1).length;
        if (size > MAX_CHARACTERS) throw new Error(t('rec_exportlarge', {size: bytes(MAX_CHARACTERS)}));
      }
      download(lines, `${topic}.${data.get('format')}`);
    },
  });
}

/** Sorts by partition and offset, so that producing the file preserves the order of each key. */
export const inLogOrder = records => records.toSorted((a, b) => a.partition - b.partition || a.offset - b.offset);

const isWhole = (holder, field) => holder[field] === undefined || atob(holder[field]).length === holder[field + 'Size'];
const hasWholeHeaders = record =>
  record.headers.length >= (record.headerCount ?? 0) && record.headers.every(header => isWhole(header, 'value'));

/** Returns the record with all fields as bytes, or null. Only truncated records are fetched again. */
async function completed(listed, loader) {
  const record =
    hasWholeHeaders(listed) && FIELDS.every(field => isWhole(listed, field)) ? listed : await loader.piece(0);
  if (!hasWholeHeaders(record)) throw new Error(t('rec_headerlarge', record));
  if (record.decoding) throw new Error(t('rec_registryslow'));
  const whole = {
    ...record,
    headers: record.headers.map(({key, value}) => ({key, value: value === undefined ? null : bytesOf(value)})),
  };
  for (const field of FIELDS) whole[field] = record[field] === undefined ? null : await loader.whole(record, field);
  return whole;
}

const utf8 = (raw, fatal = false) => new TextDecoder('utf-8', {fatal, ignoreBOM: true}).decode(raw);

/** Returns the JSON members for a field, as dure consume writes them: the text, and also Base64 if the bytes are not UTF-8. */
function members(name, raw) {
  try {
    return {[name]: raw && utf8(raw, true)};
  } catch {
    return {[name]: utf8(raw), [name + 'Base64']: base64Of(raw)};
  }
}

const jsonHeaders = record => record.headers.map(({key, value}) => ({key, ...members('value', value)}));

/** Control characters are escaped, so that the file is safe to print in a terminal. */
function jsonLine(topic, record) {
  const {partition, offset, time, key, value, headers} = record;
  const json = JSON.stringify({
    topic,
    partition,
    offset,
    timestamp: time,
    ...members('key', key),
    ...members('value', value),
    headers: headers.length ? jsonHeaders(record) : undefined,
  });
  return printable(json) + '\n';
}

function csvCells(topic, record) {
  const cells = name => {
    if (record[name] === null) return ['', 'null'];
    const {text, schema} = contentOf(record[name + 'Decoded'] ?? record[name]);
    if (text === undefined || schema !== undefined) return [base64Of(record[name]), 'base64'];
    return [text, record[name + 'Decoded'] ? 'decoded' : 'text'];
  };
  return [
    topic,
    record.partition,
    record.offset,
    record.time < 0 ? '' : (new Date(record.time).toJSON() ?? record.time),
    ...cells('key'),
    ...cells('value'),
    record.headers.length ? JSON.stringify(jsonHeaders(record)) : '',
  ];
}

const csvLine = cells =>
  cells.map(cell => `"${printableLines(String(cell)).replace(FORMULA, "$1'").replaceAll('"', '""')}"`).join(',') +
  '\r\n';
