// Exports the listed records with their complete content. The broker converts them as dure consume does.

import {h} from '../dom.js';
import {bytes, count} from '../figures.js';
import {actionDialog} from '../dialog.js';
import {expectTopic, getWithinQuota} from '../net.js';
import {t, tn} from '../words.js';
import {download} from './record-io.js';

/** The file is assembled in the browser's memory. */
const MAX_CHARACTERS = 256 << 20;
const RECORDS_PER_REQUEST = 100;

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
    command(data) {
      const json = command(records.some(record => record.readCommitted !== 'yes'));
      return data.get('format') === 'csv' ? json.replace(/^(.*) -o json(?= --|$)/s, '$1 -o csv --bom') : json;
    },
    async submit(data) {
      const format = data.get('format');
      const positions = inLogOrder(records).map(({partition, offset, time}) => `${partition}:${offset}:${time}`);
      const lines = [];
      let size = 0;
      while (lines.length < positions.length) {
        say(t('rec_exported', {n: count(lines.length), all: count(positions.length)}));
        const at = positions.slice(lines.length, lines.length + RECORDS_PER_REQUEST).join();
        const next = await getWithinQuota(
          'records/export',
          {topic, ...expectTopic(topic, topicId), ...types, format, at},
          n => say(n ? t('quotawait', {n}) : ''),
          () => dialog.open,
        );
        if (!dialog.open) return;
        lines.push(...next.lines);
        size += JSON.stringify(next.lines).length;
        if (size > MAX_CHARACTERS) throw new Error(t('rec_exportlarge', {size: bytes(MAX_CHARACTERS)}));
      }
      download(format === 'csv' ? tableOf(lines) : lines.map(line => line + '\n'), `${topic}.${format}`);
    },
  });
}

/** Joins rows of [title, cell] pairs. Excel needs the byte order mark to recognize UTF-8. */
function tableOf(rows) {
  const cells = rows.map(row => new Map(row));
  const titles = [...new Set(cells.flatMap(row => [...row.keys()]))];
  const lines = [titles, ...cells.map(row => titles.map(title => row.get(title) ?? ''))];
  return ['\ufeff', ...lines.map(line => line.join() + '\r\n')];
}

/** Sorts by partition and offset, so that producing the file preserves the order of each key. */
export const inLogOrder = records => records.toSorted((a, b) => a.partition - b.partition || a.offset - b.offset);
