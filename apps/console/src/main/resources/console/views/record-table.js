// The table of the records view, with a column for each JSON field that the user has chosen.

import {h, fill, arrange, moment} from '../dom.js';
import {bytes} from '../figures.js';
import {t, tn} from '../words.js';
import {briefOf, colored, headerOf, jsonValueOf, mark, marked} from './content.js';
import {valueAt} from './json.js';
import {recordLoader} from './record-io.js';
import {columnsOf, routeOf, typesOf, withColumn, zoned} from './record-query.js';

const CELL_CHARS = 200;

/** @param current returns the query that is currently shown */
export function recordTable(topic, current) {
  const head = h('tr');
  const body = h('tbody');
  const element = h('table', {class: 'records'}, h('thead', {}, head), body);
  /** The row of each listed record. */
  let rows = new Map();
  let columns = null;
  /** Loads the records whose excerpt is too short for the columns, one at a time. */
  let loading = Promise.resolve();

  function showHead() {
    const th = (kind, ...content) => h('th', {scope: 'col', class: kind}, content);
    const remove = path => {
      const label = t('rec_removecolumn', {name: path.join('.')});
      return h('a', {href: routeOf(topic, withColumn(current(), path)), 'aria-label': label, title: label}, '✕');
    };
    fill(
      head,
      th(null, zoned(t('time'))),
      th('num', t('partition')),
      th('num', t('offset')),
      th(null, t('key')),
      columnsOf(current()).map(path => th('chosen', path.join('.'), ' ', remove(path))),
      th(null, t('value')),
      th('num', t('size')),
    );
  }

  function chosenCells(record) {
    const paths = columnsOf(current());
    const cells = paths.map(path => h('td', {class: 'chosen', 'data-word': path.join('.')}, '…'));
    const show = (json, why) =>
      cells.forEach((cell, i) => {
        const value = valueAt(json, paths[i]);
        const absent = h('span', {class: 'soft', title: why}, why ? '?' : '–');
        fill(cell, value ? h('span', {}, colored(value, current().find, CELL_CHARS)) : absent);
      });
    const load = async () => {
      const wanted = () => cells[0].isConnected;
      if (!wanted()) return;
      const {topicId, partition, offset} = record;
      const whole = await recordLoader(
        {topic, topicId, partition, offset, ...typesOf(current())},
        () => {},
        wanted,
      ).piece(0);
      const json = jsonValueOf(whole);
      show(json, whole.decoding ? t('rec_registryslow') : json === undefined && t('rec_columnlarge'));
    };
    const json = paths.length ? jsonValueOf(record) : null;
    if (json !== undefined) show(json);
    else loading = loading.then(load).catch(failure => show(null, failure.message));
    return cells;
  }

  /** Returns a button and the headers that it unfolds. They start unfolded if the search concerns them. */
  function headers({headers: all, headerCount}) {
    if (!headerCount) return [];
    const {find, header} = current();
    const list = h(
      'div',
      {class: 'headers'},
      all.map(each => h('span', {class: 'header'}, h('b', {}, marked(each.key, find)), ' ', headerOf(each, find))),
      headerCount > all.length && t('moreheaders', {n: headerCount - all.length}),
    );
    const unfold = open => {
      button.setAttribute('aria-expanded', open);
      list.hidden = !open;
    };
    const button = h('button', {class: 'plain', onclick: () => unfold(list.hidden)}, tn('rec_headers', headerCount));
    unfold(Boolean(header || list.querySelector('mark')));
    return [button, list];
  }

  function row(record) {
    const address = () => routeOf(topic, {...current(), open: record.id});
    const excerpt = (name, absent) =>
      record[name + 'Size'] < 0 ? h('span', {class: 'soft'}, absent) : briefOf(record, name, current().find);
    const [day, clock] = record.time < 0 ? ['', '–'] : moment(record.time).split(' ');
    const [unfolder, list] = headers(record);
    const link = h('a', {href: address(), onclick: () => (link.href = address())}, String(record.offset));
    return h(
      'tr',
      {
        'data-key': record.id,
        class: ['open', record.fresh && 'fresh', record.readCommitted !== 'yes' && 'unseen'].filter(Boolean).join(' '),
        onclick: event => {
          if (!event.target.closest('a, button') && document.getSelection().isCollapsed) location.hash = address();
        },
      },
      h(
        'td',
        {class: 'when', title: day},
        !moment(Date.now()).startsWith(day) && h('div', {class: 'soft'}, day),
        clock,
      ),
      h('td', {class: 'num', 'data-word': t('partition')}, String(record.partition)),
      h('td', {class: 'num', 'data-word': t('offset')}, link),
      h('td', {class: 'key'}, excerpt('key', t('nokey'))),
      chosenCells(record),
      h('td', {class: 'what'}, h('div', {class: 'excerpt'}, mark(record), excerpt('value', t('tombstone'))), list),
      h('td', {class: 'num soft size'}, bytes(Math.max(0, record.keySize) + Math.max(0, record.valueSize)), unfolder),
    );
  }

  return {
    element,

    /** Lists the records. Existing rows are kept unless the columns have changed. */
    show(records) {
      if (columns !== current().columns) rows.clear();
      columns = current().columns;
      rows = new Map(records.map(record => [record, rows.get(record) ?? row(record)]));
      for (const [{id}, each] of rows) each.classList.toggle('current', id === current().open);
      showHead();
      arrange(body, [...rows.values()]);
    },
  };
}
