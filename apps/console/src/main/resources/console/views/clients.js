// A tab of the clients view: the metrics that clients push (KIP-714) if a subscription requests them.

import {h, renew} from '../dom.js';
import {count} from '../figures.js';
import {actionDialog, commandLine} from '../dialog.js';
import {get, post, inTurn} from '../net.js';
import {t} from '../words.js';
import {blockTable} from './blocks.js';
import {age} from './lag.js';
import {listState} from './listing.js';

const EVERY_MS = 3000;
const MS = n => (n === undefined ? '–' : t('ms', {n: n < 10 ? n.toFixed(1) : Math.round(n)}));
const RATE = n => (n === undefined ? '–' : t('persecond', {n: n < 10 ? n.toFixed(1) : count(n)}));

/** The human-readable labels. The others are shown in a tooltip. */
const KNOWN = ([name]) => ['group_id', 'transactional_id', 'client_rack'].includes(name);
const ALL = () => true;

function told(labels, which) {
  return Object.entries(labels)
    .filter(which)
    .map(([name, value]) => name + ' ' + value);
}

export function open(main, {values, state, tabs}) {
  const body = h('div', {class: 'stack'}, t('loading'));
  const listing = listState('clients/metrics', values, () => load());
  let asked = 0;
  main.append(
    h('div', {class: 'head'}, h('h1', {}, t('clients')), h('span', {class: 'grow'}), listing.filter),
    tabs,
    body,
  );

  const load = inTurn(async () => {
    asked = Date.now();
    try {
      list(await get('clients', {filter: listing.values().filter}));
    } catch (failure) {
      renew(body, h('p', {class: 'badtext'}, t('failed', {why: failure.message})));
    }
  });

  function subscription() {
    const command = ['config', 'set', 'client-metrics', 'all', 'metrics=org.apache.kafka.', 'interval.ms=10000'];
    const onclick = () =>
      actionDialog({
        title: t('collect'),
        fields: h('p', {}, t('collecthint')),
        command: () => command,
        submit: () => post('clients/subscribe', {}),
      });
    return state.pulse?.may.configure
      ? h('button', {class: 'main', onclick}, t('collect'))
      : h('code', {}, commandLine(command));
  }

  function list({nodes, most}) {
    const all = nodes.flatMap(({node, clients}) => clients.map(c => ({...c, node})));
    const missing = (state.pulse?.brokers ?? []).filter(({id, live}) => live && !nodes.some(({node}) => node === id));
    all.sort((a, b) => a.client.localeCompare(b.client) || a.instance.localeCompare(b.instance));
    renew(
      body,
      all.length
        ? h(
            'div',
            {class: 'card'},
            blockTable(
              [
                [t('client')],
                [t('library')],
                [t('host')],
                [t('node_'), 'num'],
                [t('c_produce'), 'num'],
                [t('fetches'), 'num'],
                [t('c_requests'), 'num'],
                [t('written_'), 'num'],
                [t('read_'), 'num'],
                [t('lag'), 'num'],
                [t('heard'), 'num'],
              ],
              all.map(c => [
                h(
                  'span',
                  {title: [c.instance, ...told(c.labels, ALL)].join(' · ')},
                  c.client || '–',
                  h('div', {class: 'soft'}, told(c.labels, KNOWN).join(' · ')),
                ),
                c.software,
                c.address,
                String(c.node),
                MS(c.figures.produceMs),
                MS(c.figures.fetchMs),
                RATE(c.figures.requestsPerSecond),
                RATE(c.figures.writtenPerSecond),
                RATE(c.figures.readPerSecond),
                c.figures.lag === undefined ? '–' : count(c.figures.lag),
                age(c.silentMs / 1000),
              ]),
            ),
          )
        : missing.length === 0 &&
            h(
              'div',
              {class: 'card empty'},
              listing.values().filter ? t('noclientmatch') : [h('p', {}, t('noclients')), subscription()],
            ),
      missing.length > 0 &&
        h('p', {class: 'warntext'}, t('cl_missing', {brokers: missing.map(({id}) => id).join(', ')})),
      nodes.some(({clients}) => clients.length >= most) ? h('p', {class: 'soft'}, t('mostclients', {n: most})) : null,
    );
  }

  return {
    turn(to) {
      if (to.argument === 'metrics') listing.show(to.values);
      return to.argument === 'metrics';
    },
    async beat() {
      if (Date.now() - asked > EVERY_MS) await load();
    },
  };
}
