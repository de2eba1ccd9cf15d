// The query of the records view: its form, its URL, its request parameters and its equivalent command.

import {h, moment} from '../dom.js';
import {commandLine} from '../dialog.js';
import {t} from '../words.js';

const LIMITS = [20, 50, 100, 200, 500];
const USUAL = {
  partition: '',
  from: 'latest',
  find: '',
  key: '',
  header: '',
  field: '',
  until: '',
  limit: '50',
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

/**
 * Returns the form. `go` is called with the query when the user submits or changes it.
 * @param current returns the query that is currently shown
 */
export function queryForm(current, go) {
  const select = (options, label) =>
    h(
      'select',
      {onchange: changed, 'aria-label': label},
      options.map(([value, text]) => h('option', {value}, text)),
    );
  const text = (name, placeholder) =>
    h('input', {
      type: 'search',
      placeholder,
      autocomplete: 'off',
      spellcheck: 'false',
      onsearch: ({target}) => {
        if (!target.value && current()[name]) submit();
      },
    });
  const field = (label, input, kind = '') => h('label', {class: 'field ' + kind}, label, input);
  const partition = select([['', t('all')]], t('partition'));
  const from = select(
    [
      ['latest', t('latest')],
      ['earliest', t('earliest')],
      ['offset', t('fromoffset')],
      ['time', t('fromtime')],
    ],
    t('from'),
  );
  const offset = h('input', {type: 'number', min: 0, onchange: changed});
  const time = h('input', {
    type: 'datetime-local',
    step: 1,
    min: '1970-01-01T00:00',
    max: '9999-12-31T23:59',
    onchange: changed,
  });
  const until = h('input', {
    type: 'datetime-local',
    step: 1,
    min: '1970-01-01T00:00',
    max: '9999-12-31T23:59',
    onchange: changed,
  });
  const limit = select(
    LIMITS.map(n => [n, n]),
    t('number'),
  );
  const texts = {
    find: text('find', t('findhint')),
    key: text('key'),
    header: text('header', t('rec_headerhint')),
    field: text('field', t('rec_fieldhint')),
  };
  const starts = {offset, time};
  const live = h(
    'button',
    {
      type: 'button',
      class: 'live',
      onclick: () => go({...current(), from: 'latest', until: '', live: current().live ? '' : 'true'}),
    },
    t('live'),
  );
  const element = h(
    'form',
    {
      class: 'reader-form',
      onsubmit: event => {
        event.preventDefault();
        submit();
      },
    },
    h(
      'div',
      {class: 'row reader'},
      field(t('partition'), partition),
      field(t('from'), from),
      field(t('offset'), offset),
      field(zoned(t('time')), time),
      field(t('number'), limit),
      field(t('find'), texts.find, 'find'),
      h('button', {class: 'main'}, t('read')),
      live,
    ),
    h(
      'div',
      {class: 'row filters'},
      field(t('rec_key'), texts.key),
      field(t('rec_header'), texts.header),
      field(t('rec_field'), texts.field),
      field(zoned(t('rec_until')), until, 'until'),
    ),
  );

  function submit() {
    if (!element.checkValidity()) return;
    const ms = input => (input.value ? String(new Date(input.value).getTime()) : '');
    const start =
      from.value === 'offset'
        ? 'offset:' + offset.valueAsNumber
        : from.value === 'time'
          ? 'time:' + ms(time)
          : from.value;
    go({
      ...USUAL,
      partition: partition.value,
      from: start,
      ...Object.fromEntries(Object.entries(texts).map(([name, input]) => [name, input.value])),
      until: ms(until),
      limit: limit.value,
      live: start === 'latest' && !until.value ? current().live : '',
    });
  }

  /** Shows the field for the starting position. It is required, so that an empty time does not read from 1970. */
  function showStart() {
    for (const [kind, input] of Object.entries(starts)) {
      input.required = from.value === kind;
      input.disabled = input.parentElement.hidden = !input.required;
    }
  }

  function changed({target}) {
    showStart();
    if (target === from && from.value in starts) starts[from.value].focus();
    else submit();
  }

  /** Leaves a field alone if it has the value already, so that typing in it is not interrupted. */
  function showTime(input, ms) {
    if (ms === '') input.value = '';
    else if (new Date(input.value).getTime() !== Number(ms))
      input.value = moment(Number(ms)).slice(0, 19).replace(' ', 'T');
  }

  return {
    element,

    show(query) {
      const [kind, at] = query.from.split(':');
      from.value = kind;
      showStart();
      if (kind === 'offset') offset.value = at;
      if (kind === 'time') showTime(time, at);
      showTime(until, query.until);
      if (![...limit.options].some(({value}) => value === query.limit))
        limit.append(h('option', {value: query.limit}, query.limit));
      limit.value = query.limit;
      for (const [name, input] of Object.entries(texts)) input.value = query[name];
      partition.value = query.partition;
      live.setAttribute('aria-pressed', String(Boolean(query.live)));
      live.textContent = t(query.live ? 'pause' : 'live');
    },

    partitions(n) {
      partition.replaceChildren(
        h('option', {value: ''}, t('all')),
        ...Array.from({length: n}, (_, i) => h('option', {value: i}, String(i))),
      );
      partition.value = current().partition;
    },
  };
}
