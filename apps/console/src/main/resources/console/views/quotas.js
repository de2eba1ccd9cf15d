// The Quotas tab of the Security view. In an entity, an empty name denotes the default.

import {h} from '../dom.js';
import {bytes} from '../figures.js';
import {get, post} from '../net.js';
import {t} from '../words.js';
import {field, choice, pair, rowButton, actionTable, securityDialog, hasOptionLike} from './security-forms.js';

const LIMITS = {
  producer_byte_rate: {option: '--produce', unit: 'size'},
  consumer_byte_rate: {option: '--consume', unit: 'size'},
  controller_mutation_rate: {option: '--partitions', unit: 'rate'},
  request_percentage: {option: '--request-time', unit: 'percent'},
  connection_creation_rate: {option: '--connections', unit: 'rate'},
};
const SIZES = {'': 1, K: 2 ** 10, M: 2 ** 20, G: 2 ** 30};

export const empty = 'sec_noquotas';
export const isOffered = may => may.describeQuotas;
export const hint = () => t('sec_quotashint');

export function buttons({may, done}) {
  return may.alterQuotas ? h('button', {class: 'main', onclick: () => create(done)}, t('sec_setquota')) : null;
}

export function list(quotas, {may, done}) {
  return actionTable(
    [[t('sec_entity')], [t('sec_limits')]],
    quotas.map(quota => [
      h('b', {}, describe(quota.entity)),
      limitLines(quota.limits),
      may.alterQuotas
        ? [
            rowButton(t('sec_edit'), describe(quota.entity), () => edit(quota, done)),
            rowButton(t('sec_remove'), describe(quota.entity), () => remove(quota, done)),
          ]
        : null,
    ]),
  );
}

function describe(entity) {
  return Object.entries(entity)
    .map(([type, name]) => `${t('sec_' + type)} ${name || `(${t('sec_default')})`}`)
    .join(', ');
}

function limitLines(limits) {
  const text = (unit, n) => (unit === 'percent' ? n + ' %' : t('persecond', {n: unit === 'size' ? bytes(n) : n}));
  return h(
    'div',
    {},
    Object.keys(LIMITS)
      .filter(key => key in limits)
      .map(key => h('div', {}, `${t('sec_' + key)}: ${text(LIMITS[key].unit, limits[key])}`)),
  );
}

/** Formats a limit for a field without rounding it. */
function editable(key, value) {
  const [suffix, size] = Object.entries(SIZES).findLast(([, each]) => value % each === 0) ?? ['', 1];
  return LIMITS[key].unit === 'size' && suffix ? `${value / size}${suffix}B` : decimal(value);
}

const decimal = n => n.toLocaleString('en-US', {useGrouping: false, maximumFractionDigits: 20});

/** Parses a limit as the command line does. */
function parse(key, text) {
  const {unit} = LIMITS[key];
  const [, number, suffix = ''] =
    (unit === 'size' ? /^(\d+(?:\.\d+)?) ?(?:([KMG])i?)?B?$/i : /^(\d+(?:\.\d+)?)$/).exec(text) ?? [];
  const value = unit === 'size' ? Math.round(number * SIZES[suffix.toUpperCase()]) : Number(number);
  if (!(value > 0)) throw new Error(t('sec_invalidlimit', {name: t('sec_' + key), unit: t('sec_unit_' + unit)}));
  return decimal(value);
}

const shownLimit = (key, limits) => (key in limits ? editable(key, limits[key]) : '');

function limitFields(isAddress, limits = {}) {
  return Object.keys(LIMITS)
    .filter(key => (key === 'connection_creation_rate') === isAddress)
    .map(key =>
      field(`${t('sec_' + key)} (${t('sec_unit_' + LIMITS[key].unit)})`, {name: key, value: shownLimit(key, limits)}),
    );
}

/** Returns the limits that the user has changed, as [key, text]. The others may have been changed elsewhere meanwhile. */
const changedLimits = (data, limits) =>
  Object.keys(LIMITS)
    .filter(key => data.has(key) && data.get(key) !== shownLimit(key, limits))
    .map(key => [key, data.get(key)]);

/** Returns null if a name would be read as an option or as the default, or if a single limit is removed. */
function quotaCommand(verb, entity, limits = []) {
  const names = Object.values(entity);
  return hasOptionLike(...names) || names.includes('*') || limits.some(([, text]) => !text)
    ? null
    : [
        'quota',
        verb,
        Object.entries(entity).map(([type, name]) => ['--' + type, name || '*']),
        limits.map(([key, text]) => [LIMITS[key].option, text]),
      ];
}

/** Sets the limits in `changes`, and removes those without a text. */
function alter(entity, changes) {
  return post('security/quotas/set', {
    ...entity,
    ...Object.fromEntries(changes.filter(([, text]) => text).map(([key, text]) => [key, parse(key, text)])),
    remove: changes.flatMap(([key, text]) => (text ? [] : key)).join(),
  });
}

async function limitsOf(entity) {
  const filter = Object.entries(entity)
    .map(([type, name]) => `${type} ${name || 'default'}`)
    .join(' ');
  const {quotas} = await get('security/quotas', {filter});
  return quotas.find(it => JSON.stringify(it.entity) === JSON.stringify(entity))?.limits ?? {};
}

function setDialog(title, fields, entityOf, done, limits = {}) {
  return securityDialog({
    title,
    button: t('sec_save'),
    fields,
    command: data => quotaCommand('set', entityOf(data), changedLimits(data, limits)),
    async unchanged(data) {
      if (Object.keys(limits).length === 0) return true;
      const now = await limitsOf(entityOf(data));
      return changedLimits(data, limits).every(([key]) => now[key] === limits[key]);
    },
    async submit(data) {
      const changes = changedLimits(data, limits);
      // The broker rejects a new quota without limits.
      if (changes.length > 0 || Object.keys(limits).length === 0) await alter(entityOf(data), changes);
      await done();
    },
  });
}

function create(done) {
  const fieldsOf = types => [
    ...types.map(type => field(t('sec_' + type), {name: type, required: true, pattern: '.*\\S.*'})),
    ...limitFields(types.includes('ip')),
  ];
  const entityOf = data =>
    Object.fromEntries(
      ['user', 'client-id', 'ip']
        .filter(type => data.get(type))
        .map(type => [type, data.get(type) === '*' ? '' : data.get(type)]),
    );
  const kinds = ['user', 'client-id', 'user client-id', 'ip'].map(kind => [
    kind,
    kind
      .split(' ')
      .map(type => t('sec_' + type))
      .join(' + '),
  ]);
  const inputs = pair(fieldsOf(['user']));
  const {form} = setDialog(
    t('sec_setquota'),
    [choice(t('sec_entity'), 'kind', kinds), h('p', {class: 'soft'}, t('sec_entityhint')), inputs],
    entityOf,
    done,
  );
  form.elements.kind.addEventListener('input', ({target}) => {
    const typed = new FormData(form);
    inputs.replaceChildren(...fieldsOf(target.value.split(' ')));
    for (const input of inputs.querySelectorAll('input')) input.value = typed.get(input.name) ?? '';
  });
}

function edit({entity, limits}, done) {
  const fields = [pair(limitFields('ip' in entity, limits)), h('p', {class: 'soft'}, t('sec_clearhint'))];
  setDialog(describe(entity), fields, () => entity, done, limits);
}

function remove({entity, limits}, done) {
  securityDialog({
    title: t('sec_removequota'),
    danger: true,
    fields: [h('p', {}, t('sec_removequotahint', {entity: describe(entity)})), limitLines(limits)],
    command: () => quotaCommand('remove', entity),
    submit: () =>
      alter(
        entity,
        Object.keys(limits).map(key => [key, '']),
      ).then(done),
  });
}
