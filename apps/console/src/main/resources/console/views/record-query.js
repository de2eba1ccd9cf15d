// The query of the records view: its URL, its request parameters and its equivalent command.

import {commandLine, option} from '../dialog.js';
import {t} from '../words.js';

const MAX_COLUMNS = 20;
const USUAL = {
  partition: '',
  from: 'latest',
  find: '',
  key: '',
  header: '',
  field: '',
  where: '',
  until: '',
  keyType: '',
  valueType: '',
  limit: '50',
  columns: '',
  live: '',
  open: '',
};

export function queryOf(values) {
  const query = Object.fromEntries(Object.keys(USUAL).map(name => [name, values.get(name) ?? USUAL[name]]));
  // New records are added at the top, which is their place only in a list that begins with the newest.
  return query.from === 'latest' ? query : {...query, live: ''};
}

export function routeOf(topic, query) {
  const unusual = Object.entries(query).filter(([name, value]) => value !== USUAL[name]);
  return '#/topics/' + encodeURIComponent(topic) + (unusual.length ? '?' + new URLSearchParams(unusual) : '');
}

/** Returns the route of one record. It contains no search, so it opens at once. */
export const recordRoute = (topic, partition, offset, types) =>
  routeOf(topic, {partition, from: 'offset:' + offset, ...types, open: partition + ':' + offset});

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

const isPlainName = name => /^(?!(in|null|true|false)$)[a-zA-Z_]\w*$/.test(name);

/** Returns a CEL condition. An index in the path stands for any element. */
function expression(base, [step, ...rest], literal) {
  if (step === undefined) return `${base} == ${literal}`;
  if (typeof step === 'number') return `${base}.exists(e, ${expression('e', rest, literal)})`;
  return expression(base + (isPlainName(step) ? '.' + step : `[${JSON.stringify(step)}]`), rest, literal);
}

/** Returns the query narrowed to the records with this JSON value at the path: by the field filter if it is free. */
export function withValue(query, path, json) {
  const literal = json[0] === '"' ? JSON.stringify(JSON.parse(json)) : json;
  const names = path.filter(step => typeof step === 'string');
  if (!query.field && names.length && names.every(isPlainName))
    return {...query, open: '', field: `${names.join('.')}=${literal}`};
  const wide = /^-?\d+$/.test(json) && BigInt.asIntN(64, BigInt(json)) !== BigInt(json);
  const suffix = !wide ? '' : BigInt.asUintN(64, BigInt(json)) === BigInt(json) ? 'u' : '.0';
  const earlier = query.where && (/\|\||\?/.test(query.where) ? `(${query.where}) && ` : `${query.where} && `);
  return {...query, open: '', where: earlier + expression('value', path, literal + suffix)};
}

export const isSearch = ({find, key, header, field, where, until}) =>
  Boolean(find.trim() || key || header || field || where.trim() || until);

export const typesOf = ({keyType, valueType}) => ({keyType, valueType});

export function parametersOf(query) {
  const {partition, from, find, key, header, field, where, until} = query;
  return {partition, from, words: find.trim(), key, header, field, where, until, ...typesOf(query)};
}

/** Returns the command line that prints all results of the query, optionally with those that are not committed. */
export function consumeCommand(topic, query, partitions, uncommitted) {
  const [kind, at] = query.from.split(':');
  const time = ms => new Date(Number(ms)).toJSON() ?? ms;
  const command = commandLine(
    'consume',
    topic,
    option('--partition', query.partition),
    kind === 'offset' && option('--offset', at),
    kind === 'time' && option('--since', time(at)),
    option('--until', query.until && time(query.until)),
    option('--key', query.key),
    option('--header', query.header),
    option('--field', query.field),
    option('--where', query.where.trim()),
    option('--key-type', query.keyType),
    option('--value-type', query.valueType),
    option('--grep', query.find.trim()),
    uncommitted && '--uncommitted',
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
