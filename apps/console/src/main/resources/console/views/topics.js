// The topics view: the topic list, and a single topic with its records, partitions, groups and settings.

import {h, fill} from '../dom.js';
import {bytes, count, ifCurrent, isCurrent, omissions} from '../figures.js';
import {warnOnPage} from '../dialog.js';
import {expectOnPage, expectTopic, get, inTurn} from '../net.js';
import {t, tn} from '../words.js';
import {groupsOf} from './groups.js';
import {listState, listTable, noTopics, reloading} from './listing.js';
import {deletedLink, openDeleted} from './deleted.js';
import {messages} from './messages.js';
import {readOnlyMark, readOnlyNote} from './mirrors.js';
import {pager} from './pager.js';
import {createTopic, moveReplicas} from './topic-actions.js';
import {chartOf} from './topic-chart.js';
import {topicHead} from './topic-head.js';
import {settingsOf} from './topic-settings.js';
import {schemasOf} from './schemas.js';
import {producersOf} from './producers.js';

export function open(main, context) {
  if (context.values.has('deleted')) return openDeleted(main, context.values);
  return context.argument ? one(main, context) : list(main, context);
}

function list(main, {values, state}) {
  const body = h('div', {class: 'card'}, t('loading'));
  const said = h('span', {role: 'status', class: 'goodtext'});
  const listing = listState('topics', values, () => load());
  const {load, beat} = reloading(
    body,
    4500,
    () => get('topics', listing.values()),
    page => [
      page.topics.length
        ? topicTable(page.topics, listing, state.pulse)
        : h('p', {class: 'empty'}, noTopics(page, listing)),
      pager(page, from => listing.set({from})),
      omissions(page.total, page.topics[0]?.groups),
    ],
  );
  const make = h(
    'button',
    {
      class: 'main',
      hidden: true,
      onclick: () =>
        createTopic(words => {
          said.textContent = words;
          load();
        }),
    },
    t('create'),
  );
  main.append(
    h(
      'div',
      {class: 'head'},
      h('h1', {}, t('topics')),
      make,
      deletedLink(),
      said,
      h('span', {class: 'grow'}),
      listing.filter,
      listing.internal,
    ),
    body,
  );

  return {
    turn: to => !to.values.has('deleted') && listing.turn(to),
    async beat(now, changed) {
      make.hidden = !now.pulse?.may.create;
      await beat(now, changed);
    },
  };
}

function topicTable(topics, listing, pulse) {
  const known = (value, format) => (value === undefined ? '–' : format(value));
  const rate = n => t('persecond', {n: n > 0 && n < 10 ? n.toFixed(1) : count(n)});
  return listTable(
    [
      [t('topic'), null, 'name'],
      [t('records'), 'num', 'records'],
      [t('size'), 'num', 'bytes'],
      [t('writerate'), 'num', 'rate'],
      [t('groups'), 'num', 'groups'],
      [t('partitions'), 'num', 'partitions'],
      [t('replicas'), 'num minor'],
      [t('state')],
      [t('changed'), 'num minor'],
    ],
    topics.map(topic => {
      const link = '#/topics/' + encodeURIComponent(topic.name);
      return [
        [h('a', {href: link}, topic.name), topic.mirror && readOnlyMark(topic.mirror)],
        known(topic.records, count),
        known(topic.bytes, bytes),
        known(topic.rate, rate),
        topic.groups > 0 ? h('a', {href: link + '/groups'}, count(topic.groups)) : count(topic.groups),
        count(topic.partitions),
        count(topic.replicas),
        ifCurrent(pulse, stateOf(topic)),
        topic.settings ? h('a', {href: link + '/settings'}, count(topic.settings)) : '',
      ];
    }),
    listing,
  );
}

function stateOf(topic) {
  if (topic.offline) return h('span', {class: 'badtext'}, tn('offline', topic.offline));
  if (topic.behind) return h('span', {class: 'warntext'}, tn('behind', topic.behind));
  if (topic.moving) return h('span', {}, tn('moving', topic.moving));
  return h('span', {class: 'goodtext'}, t('ok'));
}

/** The tabs of a topic's page. Each has its own URL, #/topics/NAME/PART. */
const PARTS = {
  messages: messagesOf,
  partitions: partitionsOf,
  producers: producersOf,
  groups: groupsOf,
  schemas: schemasOf,
  charts: chartOf,
  settings: settingsOf,
};

function one(main, {argument, values, state, reopen}) {
  const [name, asked] = argument.split('/');
  let may = null;
  let shown = null;
  let closed = false;
  const said = h('p', {role: 'status', class: 'goodtext note'});
  const mirrored = h('p', {class: 'warntext note', id: 'mirrored'});
  const head = topicHead(name, done, () => shown?.reread?.());
  const link = each => '#/topics/' + encodeURIComponent(name) + (each === 'messages' ? '' : '/' + each);
  const tabs = h('div', {class: 'tabs', role: 'navigation', 'aria-label': name});
  const body = h('div', {class: 'stack'});
  main.append(...head.element, mirrored, said, tabs, body);

  /** Reports a completed action, and updates the tab in place, which preserves the focus. */
  function done(words) {
    said.textContent = words;
    shown?.reread?.(true);
    refresh(state, true);
  }

  /** Only permitted tabs are shown and requested. The page and its actions belong to the topic that it first found. */
  const learn = inTurn(async () => {
    const id = may?.id;
    try {
      may = await get('rights', {topic: name});
    } catch {
      may ??= {read: true}; // the tab displays the error
    }
    if (closed) return;
    if (id && id !== may.id) {
      reopen();
      warnOnPage(t('ta_recreated', {topic: name}));
      return;
    }
    expectOnPage(expectTopic(name, may.id));
    const parts = Object.keys(PARTS).filter(
      each =>
        ({messages: may.read, producers: may.producers !== false, settings: may.settings !== false})[each] ??
        each !== 'messages',
    );
    const part = Object.hasOwn(PARTS, asked) ? asked : parts[0];
    fill(mirrored, may.mirror && readOnlyNote(may.mirror, state.pulse?.may?.cluster !== false));
    head.permit(may);
    fill(
      tabs,
      parts.map(each => h('a', {href: link(each), 'aria-current': each === part ? 'page' : null}, t(each))),
    );
    shown ??= PARTS[part](body, name, values, {may: () => may, brokers: () => state.pulse.brokers, done, state});
  });
  learn();

  async function refresh(now, changed) {
    if (changed) await learn();
    if (closed) return;
    head.beat(now, changed);
    await shown?.beat(now, changed, may);
  }

  return {
    turn(to) {
      if (to.argument !== argument || !shown?.turn) return false;
      values = to.values;
      shown.turn(values);
      return true;
    },
    beat: refresh,
    close() {
      closed = true;
      head.close();
      shown?.close?.();
    },
  };
}

function messagesOf(body, name, values) {
  const records = messages(name, values);
  body.append(records.element);
  return records;
}

function partitionsOf(body, name, values, page) {
  const section = h('section', {class: 'card'}, t('loading'));
  body.append(section);
  const path = `topics/${encodeURIComponent(name)}/partitions`;
  const listing = listState(path, values, () => load());
  const {load, beat} = reloading(
    section,
    2000,
    () => get('topic', {topic: name, from: listing.values().from}),
    topic => [partitionTable(topic, page), pager(topic, from => listing.set({from}))],
  );
  return {beat, turn: listing.show};
}

function partitionTable(topic, page) {
  const told = new Map();
  for (const {node, replicas} of topic.nodes) for (const r of replicas) told.set(node + ' ' + r.p, r);
  return listTable(
    [
      [t('partition')],
      [t('leader_'), 'num'],
      [t('replicas')],
      [t('quorum'), 'minor'],
      [t('start'), 'num'],
      [t('end'), 'num'],
      [t('size'), 'num'],
      [t('epoch'), 'num minor'],
      ['', 'num'],
    ],
    topic.partitions.map(p => {
      const led = told.get(p.leader + ' ' + p.p) ?? {};
      return [
        String(p.p),
        ifCurrent(page.state.pulse, p.leader < 0 ? h('span', {class: 'badtext'}, t('none')) : String(p.leader)),
        h(
          'span',
          {},
          p.replicas.map((id, i) => {
            const r = told.get(id + ' ' + p.p);
            // Without a controller, a replica that has failed remains listed as in sync.
            const late = !p.inSync.includes(id) || (!r && !isCurrent(page.state.pulse));
            return h(
              'span',
              {class: late ? 'warntext' : null, title: r ? `${t('lag')}: ${count(r.lag)}` : t('unknown')},
              (i ? ', ' : '') + id + (late ? ` (${t('late')}${r?.lag ? ' ' + count(r.lag) : ''})` : ''),
            );
          }),
        ),
        t('quorumof', {q: p.quorum, n: p.replicas.length}),
        led.start === undefined ? '–' : count(led.start),
        led.end === undefined ? '–' : count(led.end),
        led.size === undefined ? '–' : bytes(led.size),
        String(p.epoch),
        page.may().reassign &&
          h(
            'button',
            {id: 'move-' + p.p, onclick: () => moveReplicas(topic.name, p, page.brokers(), page.done)},
            t('ta_move'),
          ),
      ];
    }),
  );
}
