// The search form of the records view: one line, and more filters on request.

import {h, fill, moment} from '../dom.js';
import {searchDraft} from '../drafts.js';
import {t} from '../words.js';
import {zoned} from './record-query.js';

const LIMITS = [20, 50, 100, 200, 500];
/** The conditions under More filters. While that part is folded, each one that is set appears as a chip. */
const FILTERS = ['key', 'header', 'field', 'where', 'until', 'keyType', 'valueType'];
const TYPES = ['string', 'long', 'int', 'double', 'uuid', 'hex'];

/**
 * Returns the form. `navigate` is called with the query when the user submits or changes it.
 * @param current returns the query that is currently shown
 */
export function queryForm(topic, current, navigate) {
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
  const partition = select([['', t('rec_allpartitions')]], t('partition'));
  const from = select(
    ['latest', 'earliest', 'offset', 'time'].map(kind => [kind, t('rec_from' + kind)]),
    t('from'),
  );
  const offset = h('input', {type: 'number', min: 0, onchange: changed, 'aria-label': t('offset')});
  const [time, until] = ['time', 'rec_until'].map(word => {
    const label = zoned(t(word));
    const range = {step: 1, min: '1970-01-01T00:00', max: '9999-12-31T23:59'};
    return h('input', {type: 'datetime-local', ...range, onchange: changed, 'aria-label': label, title: label});
  });
  const limit = select(
    LIMITS.map(n => [n, n]),
    t('number'),
  );
  const type = name => select([['', t('rec_automatic')], ...TYPES.map(each => [each, each])], t('rec_' + name));
  const inputs = {
    find: text('find', t('findhint')),
    key: text('key'),
    header: text('header', t('rec_headerhint')),
    field: text('field', t('rec_fieldhint')),
    where: text('where', "value.total > 100 || key.matches('^vip-')"),
    keyType: type('keyType'),
    valueType: type('valueType'),
  };
  inputs.find.setAttribute('aria-label', t('find'));
  const starts = {offset, time};
  const draft = searchDraft(() => [topic, Object.keys(inputs).map(name => current()[name])], Object.values(inputs));
  let shown = null;
  const live = h(
    'button',
    {
      type: 'button',
      class: 'live',
      onclick: () => go({...current(), ...typed(), from: 'latest', until: '', live: current().live ? '' : 'true'}),
    },
    t('live'),
  );
  const more = h(
    'button',
    {type: 'button', 'aria-expanded': 'false', onclick: () => unfold(filters.hidden)},
    t('rec_more'),
  );
  const chips = h('div', {class: 'row chips'});
  const filters = h(
    'div',
    {class: 'row filters', hidden: true},
    field(t('rec_key'), inputs.key),
    field(t('rec_header'), inputs.header),
    field(t('rec_field'), inputs.field),
    field(zoned(t('rec_until')), until, 'narrow'),
    field(t('rec_where'), inputs.where, 'broad'),
    field(t('rec_keyType'), inputs.keyType, 'narrow'),
    field(t('rec_valueType'), inputs.valueType, 'narrow'),
    field(t('number'), limit, 'narrow'),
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
      {class: 'row search-line'},
      inputs.find,
      h('button', {}, t('find')),
      live,
      partition,
      from,
      offset,
      time,
      more,
    ),
    filters,
    chips,
  );
  until.addEventListener('invalid', () => unfold(true));

  function go(query) {
    draft.sent();
    navigate(query);
  }

  function typed() {
    return Object.fromEntries(Object.entries(inputs).map(([name, input]) => [name, input.value]));
  }

  function unfold(open) {
    more.setAttribute('aria-expanded', open);
    filters.hidden = !open;
  }

  function chip(name, value) {
    const onclick = () => {
      inputs.find.focus();
      go({...current(), [name]: ''});
    };
    const shown = name === 'until' ? moment(Number(value)).slice(0, 19) : value;
    return h(
      'button',
      {type: 'button', title: t('rec_removefilter'), onclick},
      t('rec_' + name),
      ' ',
      h('code', {}, shown),
      ' ✕',
    );
  }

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
      ...current(),
      open: '',
      partition: partition.value,
      from: start,
      ...typed(),
      until: ms(until),
      limit: limit.value,
      live: start === 'latest' && !until.value ? current().live : '',
    });
  }

  /** Shows the field for the starting position. It is required, so that an empty time does not read from 1970. */
  function showStart() {
    for (const [kind, input] of Object.entries(starts)) {
      input.required = from.value === kind;
      input.disabled = input.hidden = !input.required;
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
      // Opening a record changes the address too, and must not discard a search that is being typed.
      for (const [name, input] of Object.entries(inputs)) if (query[name] !== shown?.[name]) input.value = query[name];
      if (!shown) draft.restore();
      if (FILTERS.some(name => inputs[name] && inputs[name].value !== query[name])) unfold(true);
      shown = query;
      partition.value = query.partition;
      fill(
        chips,
        FILTERS.map(name => query[name] && chip(name, query[name])),
      );
      live.setAttribute('aria-pressed', String(Boolean(query.live)));
      live.textContent = t(query.live ? 'pause' : 'live');
    },

    partitions(n) {
      partition.replaceChildren(
        h('option', {value: ''}, t('rec_allpartitions')),
        ...Array.from({length: n}, (_, i) => h('option', {value: i}, `${t('partition')} ${i}`)),
      );
      partition.value = current().partition;
    },
  };
}
