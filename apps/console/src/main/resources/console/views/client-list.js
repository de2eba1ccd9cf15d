// The clients view: the rows of the brokers' tables of clients, and the page of one client. Clients choose their names.

import {h, moment} from '../dom.js';
import {bytes, count} from '../figures.js';
import {commandLine, option} from '../dialog.js';
import {get} from '../net.js';
import {t} from '../words.js';
import * as pushed from './clients.js';
import {listState, listTable, reloading} from './listing.js';
import './client-words.js';

const EVERY_MS = 3000;
const MAX_SHOWN = 100;
/** How long before a client's last request an error may have ended and still be named. */
const QUIET_MS = 120_000;
const VALUES = {
  traffic: c => c.receivedBytes.perSecond + c.sentBytes.perSecond,
  connections: c => c.connections,
  in: c => c.receivedBytes.perSecond,
  out: c => c.sentBytes.perSecond,
  requests: c => c.requests.perSecond,
  errors: c => c.errors.perSecond,
};

const rate = ({perSecond}) => (perSecond < 9.95 ? perSecond.toFixed(1) : count(perSecond));
const time = ms => (ms ? moment(ms).slice(0, 19) : '');
const userOf = ({principal}) => principal.replace(/^User:/, '');
const nameOf = key => (key.software ? key.clientId || t('cl_noid') : t('cl_other'));

function errors(client) {
  const last = client.failures.find(
    it => it.count.perSecond > 0 || (!it.isRoutine && client.lastSeenMs - it.lastMs < QUIET_MS),
  );
  if (!last) return client.errors.perSecond > 0 ? rate(client.errors) : '';
  return [rate(client.errors), ' ', h('small', {class: last.isRoutine ? 'soft' : 'badtext'}, last.error)];
}

function notes({truncated, restricted, missingBrokers}, ...command) {
  return [
    missingBrokers.length > 0 && h('p', {class: 'warntext'}, t('cl_missing', {brokers: missingBrokers.join(', ')})),
    truncated && h('p', {class: 'soft'}, t('cl_truncated')),
    restricted && h('p', {class: 'soft'}, t('cl_restricted')),
    h('div', {class: 'command'}, h('span', {class: 'soft'}, t('equivalent')), h('code', {}, commandLine(command))),
  ];
}

function row(client) {
  const {principal, clientId, software, host} = client.key;
  return [
    h('a', {href: '#/clients/one?' + new URLSearchParams({principal, clientId, host})}, nameOf(client.key)),
    userOf(client.key),
    software,
    host,
    count(client.connections),
    bytes(client.receivedBytes.perSecond),
    bytes(client.sentBytes.perSecond),
    rate(client.requests),
    errors(client),
  ];
}

function openList(main, given, tabs) {
  const body = h('div', {class: 'stack clients'}, t('loading'));
  const sortKey = () => (Object.hasOwn(VALUES, list.values().sort) ? list.values().sort : 'traffic');
  const {load, beat} = reloading(body, EVERY_MS, () => get('clients/list', {sort: sortKey()}), draw);
  const list = listState('clients', given, load);
  main.append(
    h('div', {class: 'head'}, h('h1', {}, t('clients')), h('span', {class: 'grow'}), list.filter),
    tabs,
    h('p', {class: 'soft'}, t('cl_hint')),
    body,
  );

  function draw(found) {
    const {filter = '', sort, descending} = list.values();
    const value = VALUES[sortKey()];
    const matches = found.clients
      .filter(({key}) =>
        [userOf(key), nameOf(key), key.software, key.host].join('\n').toLowerCase().includes(filter.toLowerCase()),
      )
      .sort((a, b) => (sort && !descending ? value(a) - value(b) : value(b) - value(a)));
    const heads = [
      [t('cl_id')],
      [t('user')],
      [t('cl_software')],
      [t('cl_address')],
      ...['connections', 'in', 'out', 'requests', 'errors'].map(key => [t('cl_' + key), 'num', key]),
    ];
    return [
      matches.length > 0
        ? h('div', {class: 'card'}, listTable(heads, matches.slice(0, MAX_SHOWN).map(row), list))
        : h('div', {class: 'card empty'}, t('noclientmatch')),
      matches.length > MAX_SHOWN && h('p', {class: 'soft'}, t('cl_shown', {n: MAX_SHOWN})),
      notes(found, 'client', 'list', sort && ['--sort', sortKey()]),
    ];
  }

  return {beat, turn: list.turn};
}

function details(client) {
  const traffic = it => `${bytes(it.total)}, ${t('persecond', {n: bytes(it.perSecond)})}`;
  const facts = {
    user: userOf(client.key),
    cl_software: client.key.software,
    cl_address: client.key.host,
    cl_connections: t('cl_open', {open: count(client.connections), total: count(client.newConnections.total)}),
    cl_seen: time(client.lastSeenMs),
    cl_received: traffic(client.receivedBytes),
    cl_sent: traffic(client.sentBytes),
    cl_kinds: Object.entries(client.requestsByKind)
      .map(([kind, n]) => `${kind} ${count(n)}`)
      .join(', '),
    cl_throttled: t('cl_seconds', {n: count(client.throttledMs.total / 1000)}),
    cl_producerids: count(client.producerIds.total),
    cl_logins: count(client.failedLogins.total),
  };
  const card = (heads, rows) =>
    rows.length > 0 &&
    h(
      'section',
      {class: 'card'},
      listTable(
        heads.map(([key, kind]) => [t(key), kind]),
        rows,
      ),
    );
  return [
    h(
      'section',
      {class: 'card'},
      h(
        'dl',
        {},
        Object.entries(facts).map(([key, text]) => [h('dt', {class: 'soft'}, t(key)), h('dd', {}, text || '–')]),
      ),
    ),
    card(
      [['cl_error'], ['cl_count', 'num'], ['cl_request'], ['topic'], ['time']],
      client.failures.map(it => [
        h('span', {class: it.isRoutine ? null : 'badtext'}, it.error),
        count(it.count.total),
        it.api,
        it.topic,
        time(it.lastMs),
      ]),
    ),
    card(
      [
        ['cl_name'],
        ['cl_use'],
        ['cl_bytes', 'num'],
        ['cl_rate', 'num'],
        ['cl_batch', 'num'],
        ['cl_rejected', 'num'],
        ['cl_success'],
      ],
      client.uses.map(it => [
        h('a', {href: (it.kind === 'GROUP' ? '#/groups/' : '#/topics/') + encodeURIComponent(it.name)}, it.name),
        t('cl_' + it.kind),
        it.kind === 'GROUP' ? '' : bytes(it.bytes.total),
        it.kind === 'GROUP' ? '' : bytes(it.bytes.perSecond),
        it.batches ? bytes(it.bytes.total / it.batches) : '',
        it.rejected ? count(it.rejected) : '',
        time(it.lastMs),
      ]),
    ),
    card(
      [['cl_name'], ['cl_invalid', 'num'], ['cl_lastinvalid'], ['cl_reason']],
      client.uses
        .filter(it => it.invalid)
        .map(({name, invalid}) => [name, count(invalid.records), time(invalid.lastMs), invalid.reason]),
    ),
  ];
}

function openOne(main, values) {
  const [principal, clientId, host] = ['principal', 'clientId', 'host'].map(name => values.get(name) ?? '');
  const body = h('div', {class: 'stack clients'}, t('loading'));
  const title = clientId || t(host ? 'cl_noid' : 'cl_other');
  main.append(
    h('div', {class: 'head clients'}, h('h1', {}, h('a', {href: '#/clients'}, t('clients')), ' / ', title)),
    body,
  );
  const selection = [option('--user', userOf({principal})), option('--client-id', clientId), option('--address', host)];
  return reloading(
    body,
    EVERY_MS,
    async () => {
      const found = await get('clients/list', {principal, clientId, host, all: true, uses: true});
      // The request omits empty values, so they select too much.
      const isWanted = ({key}) => key.principal === principal && key.clientId === clientId && key.host === host;
      return {...found, clients: found.clients.filter(isWanted)};
    },
    found => [
      found.clients.length > 0 ? found.clients.map(details) : h('div', {class: 'card empty'}, t('noclientmatch')),
      notes(
        {...found, restricted: found.restricted && found.clients.length === 0},
        'client',
        'describe',
        selection,
        '--all',
      ),
    ],
  );
}

export function open(main, {argument, values, state}) {
  if (argument === 'one') return openOne(main, values);
  const tab = (path, key) =>
    h('a', {href: '#/clients' + path, 'aria-current': path.slice(1) === argument && 'page'}, t(key));
  const tabs = h(
    'nav',
    {class: 'tabs', 'aria-label': t('clients')},
    tab('', 'cl_activity'),
    tab('/metrics', 'cl_pushed'),
  );
  const view = argument === 'metrics' ? pushed.open(main, {values, state, tabs}) : openList(main, values, tabs);
  return {
    ...view,
    beat(now, changed) {
      tabs.lastChild.hidden = now.pulse?.may.cluster === false;
      return view.beat(now, changed);
    },
  };
}
