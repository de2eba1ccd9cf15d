// The query of the records view: its URL, its request parameters and its equivalent command.

import {commandLine} from '../dialog.js';
import {t} from '../words.js';

const MAX_COLUMNS = 20;
const USUAL = {
  partition: '',
  from: 'latest',
  find: '',
  key: '',
  header: '',
  field: '',
  until: '',
  limit: '50',
  columns: '',
  live: '',
  open: '',
};

export const queryOf = values =>
  Object.fromEntries(Object.keys(USUAL).map(name => [name, values.get(name) ?? USUAL[name]]));

export function routeOf(topic, query) {
  const unusual = Object.entries(query).filter(([name, value]) => value !== USUAL[name]);
  return '#/topics/' + encodeURIComponent(topic) + (unusual.length ? '?' + new URLSearchParams(unusual) : '');
}

/** Returns the route of one record. It contains no search, so it opens at once. */
export const recordRoute = (topic, partition, offset) =>
  routeOf(topic, {partition, from: 'offset:' + offset, open: partition + ':' + offset});

/** In the URL, commas separate the columns and dots the names of a path. Within a name, both are percent-encoded. */
const columnOf = path =>
  path.map(name => String(name).replace(/[%,.]/g, c => '%' + c.charCodeAt(0).toString(16))).join('.');
const nameOf = text => text.replace(/%2[5ce]/g, decodeURIComponent);
const columnTexts = query => query.columns.split(',').filter(Boolean).slice(-MAX_COLUMNS);

/** Returns the paths of the JSON fields that are shown as columns. */
export const columnsOf = query => columnTexts(query).map(column => column.split('.').map(nameOf));

export const hasColumn = (query, path) => columnTexts(query).includes(columnOf(path));

/** Returns the query with a column added, or removed if it has the column. */
export function withColumn(query, path) {
  const others = columnTexts(query).filter(column => column !== columnOf(path));
  return {...query, columns: (hasColumn(query, path) ? others : [...others, columnOf(path)]).join()};
}

/** Returns the query for the records that have this JSON value at the path. */
export function withValue(query, path, json) {
  return {...query, open: '', field: path.join('.') + '=' + (json[0] === '"' ? JSON.parse(json) : json)};
}

export const isSearch = ({find, key, header, field, until}) => Boolean(find.trim() || key || header || field || until);

export const parametersOf = ({partition, from, find, key, header, field, until}) => ({
  partition,
  from,
  words: find.trim(),
  key,
  header,
  field,
  until,
});

/** Returns the command line that prints all results of the query. */
export function consumeCommand(topic, query, partitions) {
  const [kind, at] = query.from.split(':');
  const time = ms => new Date(Number(ms)).toJSON() ?? ms;
  const option = (name, value) => (!value ? null : value.startsWith('-') ? `${name}=${value}` : [name, value]);
  const command = commandLine(
    'consume',
    topic,
    option('--partition', query.partition),
    kind === 'offset' && option('--offset', at),
    kind === 'time' && option('--since', time(at)),
    query.until ? option('--until', time(query.until)) : null,
    option('--key', query.key),
    option('--header', query.header),
    option('--field', query.field),
    option('--grep', query.find.trim()),
    '-e',
    '-o',
    'json',
  );
  // The option --offset requires a single partition.
  return kind === 'offset' && !query.partition && partitions > 1
    ? `for p in $(seq 0 ${partitions - 1}); do ${command} --partition "$p"; done`
    : command;
}

/** Appends the browser's time zone, in which all times are shown and entered. */
export const zoned = label => t('rec_zoned', {label, zone: Intl.DateTimeFormat().resolvedOptions().timeZone});
