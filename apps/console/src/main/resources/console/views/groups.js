// The groups view: the group list, and a single group with its lag and members.

import {h, fill} from '../dom.js';
import {count, figure, isPartial, omissions} from '../figures.js';
import {get} from '../net.js';
import {t} from '../words.js';
import {deleteGroup, lastOutcome, resetOffsets} from './group-actions.js';
import {age, badgeOf, deletedOf, diagnosisOf, hasNoMembers, lagOf, timeLagOf, trendOf, trendText} from './lag.js';
import {listState, listTable, reloading} from './listing.js';
import {pager} from './pager.js';
import {queueView} from './queue.js';
import {problemCard, shutdownCard, threadTable, topologyNote} from './streams.js';
import {throttledNotes} from './throttled.js';

const EVERY_MS = 3000;

export function open(main, {argument, values, state}) {
  if (argument) return one(main, argument, state);
  const body = h('div', {class: 'card'}, t('loading'));
  const {listing, beat} = list(body, 'groups', values);
  main.append(h('div', {class: 'head'}, h('h1', {}, t('groups')), h('span', {class: 'grow'}), listing.filter), body);
  return {beat, turn: listing.turn};
}

/** The Groups tab of a topic. Lag and diagnosis cover only that topic. */
export function groupsOf(body, topic, values) {
  const section = h('section', {class: 'card'}, t('loading'));
  body.append(section);
  const {listing, beat} = list(section, `topics/${encodeURIComponent(topic)}/groups`, values, topic);
  return {beat, turn: listing.show};
}

function list(body, path, values, topic) {
  const listing = listState(path, values, () => load());
  const row = g => [
    [g.described ? h('a', {href: '#/groups/' + encodeURIComponent(g.id)}, g.id) : g.id, badgeOf(g)],
    g.described ? h('span', {}, h('b', {}, lagOf(g)), deletedOf(g)) : '–',
    g.type === 'share' || !g.described ? '–' : timeLagOf(g),
    trendOf(g),
    diagnosisOf(g),
    g.state ? stateOf(g) : '–',
    g.described ? count(g.topics) : '–',
    g.type,
    String(g.coordinator),
  ];
  const {load, beat} = reloading(
    body,
    EVERY_MS,
    () => get('groups', {...listing.values(), topic}),
    page => [
      page.groups.length
        ? listTable(
            [
              [t('group'), null, 'name'],
              [t('lag'), 'num', 'lag'],
              [t('seconds'), 'num'],
              [t('lag_trend')],
              [t('lag_diagnosis')],
              [t('state'), 'minor', 'state'],
              [t('topics'), 'num minor'],
              [t('type'), 'minor'],
              [t('coordinator'), 'num minor'],
            ],
            page.groups.map(row),
            listing,
          )
        : !isPartial(page.total) &&
          h(
            'p',
            {class: 'empty'},
            t(topic ? 'notopicgroups' : listing.values().filter || page.total ? 'nogroupmatch' : 'nogroups'),
          ),
      pager(page, from => listing.set({from})),
      omissions(page.total),
    ],
  );
  return {listing, beat};
}

function one(main, group, state) {
  const pages = {from: 0, uncommittedFrom: 0, membersFrom: 0};
  let known = null;
  const body = h('div', {class: 'stack'}, t('loading'));
  const said = h('p', {role: 'status', class: 'row note outcome'});
  const reset = h('button', {hidden: true, onclick: () => resetOffsets(known, state.pulse.user, done)}, t('ga_reset'));
  const erase = h('button', {class: 'danger', hidden: true, onclick: () => deleteGroup(group)}, t('ga_delete'));
  main.append(
    h(
      'div',
      {class: 'head'},
      h('a', {href: '#/groups'}, t('groups')),
      h('span', {class: 'soft'}, '/'),
      h('h1', {}, group),
      h('span', {class: 'grow'}),
      h('div', {class: 'row'}, reset, erase),
    ),
    said,
    body,
  );

  /** After a reload, the user is known only with the first pulse. */
  let isFirstBeat = true;

  function done(message) {
    fill(said, message ? h('span', {class: 'goodtext'}, message) : lastOutcome(group, state.pulse.user, done));
    load();
  }

  const queue = queueView(group, () => load());
  const paged = (page, name) =>
    pager(page, to => {
      pages[name] = to;
      load();
    });
  const {load, beat} = reloading(
    body,
    EVERY_MS,
    () => get('group', {group, ...pages}),
    g => {
      known = g;
      reset.hidden = !g.may.reset;
      erase.hidden = !g.may.delete;
      const notes = [
        throttledNotes(g.throttled),
        g.hidden > 0 && h('p', {class: 'note'}, t('lag_omits', {n: count(g.hidden)})),
      ];
      if (g.type === 'share') return [notes, queue(g, paged(g, 'from'))];
      const ifMembers = cell => (hasNoMembers(g) ? [] : [cell]);
      return [
        notes,
        summary(g),
        ...(g.streams?.shutdowns.map(shutdownCard) ?? []),
        ...(g.streams?.problems.map(problemCard) ?? []),
        g.total > 0 &&
          h(
            'section',
            {class: 'card', id: 'lags'},
            h('h2', {}, t('partitions')),
            g.total > g.page && h('p', {class: 'soft'}, t('mostunread')),
            listTable(
              [
                [t('partition')],
                [t('lag'), 'num'],
                [t('seconds'), 'num'],
                ...ifMembers([t('member')]),
                [t('committed'), 'num'],
                [t('end'), 'num'],
              ],
              g.lags.map(l => [
                partitionLink(l),
                h('span', {}, h('b', {}, figure(l.lag)), deletedOf(l)),
                age(l.seconds),
                ...ifMembers(owner(l)),
                // The ID keeps the focus when the offset changes.
                h(
                  'a',
                  {id: `committed-${l.topic}-${l.partition}`, href: unread(l), title: t('seeunread')},
                  count(l.committed),
                ),
                count(l.end),
              ]),
            ),
            paged(g, 'from'),
          ),
        g.uncommitted.total > 0 &&
          h(
            'section',
            {class: 'card'},
            h('h2', {}, t('uncommitted')),
            h('p', {class: 'soft'}, t('uncommittedhint')),
            listTable(
              [[t('partition')], ...ifMembers([t('member')]), [t('end'), 'num']],
              g.uncommitted.partitions.map(p => [partitionLink(p), ...ifMembers(owner(p)), count(p.end)]),
            ),
            paged(g.uncommitted, 'uncommittedFrom'),
          ),
        hasNoMembers(g)
          ? g.streams && h('section', {class: 'card'}, topologyNote(g.streams))
          : h(
              'section',
              {class: 'card'},
              h('h2', {}, t('members')),
              g.membersPage.total ? memberTable(g) : h('p', {class: 'soft'}, t('nomembers')),
              paged(g.membersPage, 'membersFrom'),
              g.streams && topologyNote(g.streams),
            ),
      ];
    },
  );
  return {
    beat(now, changed) {
      if (isFirstBeat) fill(said, lastOutcome(group, now.pulse.user, done));
      isFirstBeat = false;
      return beat(now, changed);
    },
  };
}

function memberTable(g) {
  if (g.streams) return threadTable(g.streams.members, hostOf);
  return listTable(
    [[t('member')], [t('client')], [t('host')], [t('holds')]],
    g.members.map(m => [h('code', {}, m.id), m.client, hostOf(m), m.holds || '–']),
  );
}

function summary(g) {
  const fact = (words, value) => h('div', {}, h('div', {class: 'soft'}, words), h('b', {}, value));
  return h(
    'section',
    {class: 'card stack', id: 'lag'},
    h(
      'div',
      {class: 'row facts'},
      fact(t('lag'), [lagOf(g), deletedOf(g)]),
      fact(t('seconds'), timeLagOf(g)),
      fact(t('lag_diagnosis'), [diagnosisOf(g), ' ', badgeOf(g)]),
      stateOf(g) && fact(t('state'), g.state),
      fact(t('type'), g.type),
      fact(t('coordinator'), String(g.coordinator)),
    ),
    h('p', {}, t('laghint_' + g.diagnosis.kind)),
    g.deleted > 0 && h('p', {class: 'warntext'}, t('lag_deletedhint')),
    g.trend.length > 1 && h('div', {}, trendOf(g), h('small', {class: 'soft'}, trendText(g))),
  );
}

/** Returns Kafka's state of the group, unless it only repeats the diagnosis. */
const stateOf = g => (hasNoMembers(g) && g.state === 'Empty' ? null : g.state);

const hostOf = ({host}) => host.replace(/^\//, '');
const owner = p =>
  p.member === undefined
    ? h('span', {class: 'soft'}, t('none'))
    : h('span', {title: p.member}, `${p.client} (${hostOf(p)})`);
const records = p => `#/topics/${encodeURIComponent(p.topic)}?partition=${p.partition}`;
const partitionLink = p => h('a', {href: records(p)}, t('move', p));

/** Returns a link to the records that the group will read next. */
const unread = l => `${records(l)}&from=offset:${l.committed + l.deleted}`;
