// The page of a team: its usage and limits, what slows or rejects its clients, its members, and its topics with their clients.

import {h, fill, moment} from '../dom.js';
import {bytes, count} from '../figures.js';
import {get} from '../net.js';
import {t, addWords} from '../words.js';
import {describe, userOf} from './acl-dialogs.js';
import {findingList} from './health.js';
import {listTable, reloading} from './listing.js';
import {pager} from './pager.js';
import {throttledNotes} from './throttled.js';

addWords({
  en: {
    team: 'Team',
    tm_of: '{used} of {limit}',
    tm_in: 'Produced per second',
    tm_out: 'Consumed per second',
    tm_rate: '{used}; limit {limit} per broker',
    tm_role: 'Role',
    tm_quotas: 'Own quotas',
    tm_incomplete: 'ACLs missing',
    tm_deleted: 'deleted',
    tm_notopics: 'The team has no topics.',
    tm_shares: 'Shared with others',
    tm_clients: 'Readers and writers',
    tm_clientsof: 'Readers and writers of {topic}',
    tm_noclients: 'No client has used this topic since the brokers started.',
    tm_partial: 'Some clients are missing, because a broker did not respond or there are too many.',
    tm_reads: 'reads',
    tm_writes: 'writes',
    tm_use: 'Use',
    tm_client: 'Client ID',
    tm_last: 'Last use',
    tm_close: 'Close',
  },
  ko: {
    team: '팀',
    tm_of: '{limit} 중 {used}',
    tm_in: '초당 쓰기',
    tm_out: '초당 읽기',
    tm_rate: '{used}; 한도는 브로커마다 {limit}',
    tm_role: '역할',
    tm_quotas: '개별 할당량',
    tm_incomplete: 'ACL 누락',
    tm_deleted: '삭제됨',
    tm_notopics: '팀에 토픽이 없습니다.',
    tm_shares: '다른 사용자와 공유',
    tm_clients: '읽고 쓰는 클라이언트',
    tm_clientsof: '{topic} 토픽을 읽고 쓰는 클라이언트',
    tm_noclients: '브로커가 시작된 뒤 이 토픽을 사용한 클라이언트가 없습니다.',
    tm_partial: '브로커가 응답하지 않았거나 클라이언트가 너무 많아 일부가 빠져 있습니다.',
    tm_reads: '읽기',
    tm_writes: '쓰기',
    tm_use: '용도',
    tm_client: '클라이언트 ID',
    tm_last: '마지막 사용',
    tm_close: '닫기',
  },
});

const EVERY_MS = 5000;

const card = (id, title, ...content) => h('section', {class: 'card', id}, h('h2', {}, title), content);

/** Shows the team that the URL names, by default the user's own. */
export function open(main, {argument}) {
  const title = h('h1', {}, argument || t('team'));
  const body = h('div', {class: 'stack'}, t('loading'));
  main.append(h('div', {class: 'head'}, title), body);
  let from = 0;
  const turnTo = to => {
    from = to;
    load();
  };
  const {load, beat} = reloading(
    body,
    EVERY_MS,
    () => get('team', {name: argument, from}),
    team => {
      title.textContent = `${t('team')} ${team.name}`;
      return [
        usage(team),
        team.findings.length > 0 && h('section', {class: 'card', id: 'team-findings'}, findingList(team.findings)),
        card('team-topics', t('topics'), topics(team), pager(team, turnTo)),
        card('team-members', t('sec_teammembers'), members(team)),
        team.shares.length > 0 &&
          card(
            'team-shares',
            t('tm_shares'),
            h(
              'ul',
              {},
              team.shares.map(acl => h('li', {}, describe(acl))),
            ),
          ),
      ];
    },
  );
  return {beat};
}

function usage({usage: used, limits, partitions, prefix, rules, throttled}) {
  const fact = (words, value) => h('div', {}, h('div', {class: 'soft'}, words), h('b', {}, value));
  const measured = name => bytes(used?.[name]);
  const within = (key, text, limit, format) => (limit ? t(key, {used: text, limit: format(limit)}) : text);
  return h(
    'section',
    {class: 'card stack', id: 'team-usage'},
    h(
      'div',
      {class: 'row facts'},
      fact(t('sec_teamprefix'), prefix),
      fact(t('sec_teamstored'), within('tm_of', measured('storedBytes'), limits.storageBytes, bytes)),
      fact(t('sec_teampartitions'), within('tm_of', count(partitions), limits.partitions, count)),
      fact(t('tm_in'), within('tm_rate', measured('bytesInPerSecond'), limits.produceRate, bytes)),
      fact(t('tm_out'), within('tm_rate', measured('bytesOutPerSecond'), limits.consumeRate, bytes)),
      rules.length > 0 && fact(t('sec_teamrules'), rules.join(', ')),
    ),
    h('p', {class: 'soft'}, t('sec_teamshint')),
    throttledNotes(throttled),
  );
}

function topics(team) {
  if (!team.topics.length) return h('p', {class: 'empty'}, t('tm_notopics'));
  return listTable(
    [[t('name')], [t('partitions'), 'num'], [t('sec_teamstored'), 'num'], ['', 'num']],
    team.topics.map(({name, partitions, storedBytes, isDeleted}) => [
      isDeleted ? `${name} (${t('tm_deleted')})` : h('a', {href: '#/topics/' + encodeURIComponent(name)}, name),
      count(partitions),
      bytes(storedBytes),
      team.seesClients &&
        !isDeleted &&
        h(
          'button',
          {id: 'clients-' + name, 'aria-label': t('tm_clientsof', {topic: name}), onclick: () => showClients(name)},
          t('tm_clients'),
        ),
    ]),
  );
}

function members(team) {
  const quota = ({key, value, clientId}) =>
    `${key} ${key.endsWith('_byte_rate') ? bytes(value) + '/s' : value}${clientId ? ` (${clientId})` : ''}`;
  return listTable(
    [[t('user')], [t('tm_role')], [t('tm_quotas')]],
    team.members.map(({principal, role, complete, quotas}) => [
      h('b', {}, userOf(principal)),
      [role, !complete && [' ', h('span', {class: 'pill warn'}, t('tm_incomplete'))]],
      quotas.map(quota).join(', ') || '–',
    ]),
  );
}

async function showClients(topic) {
  const title = t('tm_clientsof', {topic});
  const content = h('div', {}, t('loading'));
  const dialog = h(
    'dialog',
    {class: 'action', 'aria-label': title, onclose: () => dialog.remove()},
    h(
      'form',
      {method: 'dialog', class: 'stack'},
      h('h2', {}, title),
      content,
      h('div', {class: 'row'}, h('button', {}, t('tm_close'))),
    ),
  );
  document.body.append(dialog);
  dialog.showModal();
  try {
    fill(
      content,
      clientTable(...(await Promise.all([get('topic/producers', {topic}), get('topic/consumers', {topic})]))),
    );
  } catch (failure) {
    fill(content, h('p', {class: 'badtext'}, t('failed', {why: failure.message})));
  }
}

function clientTable(writers, readers) {
  const row = ({principal, clientId, host}, use, lastMs) => [
    userOf(principal),
    use,
    clientId,
    host,
    lastMs ? moment(lastMs) : '–',
  ];
  const rows = [
    ...writers.producers.map(writer => row(writer, t('tm_writes'), writer.lastWriteMs)),
    ...readers.consumers.map(reader => row(reader, t('tm_reads'), reader.lastReadMs)),
  ];
  const isPartial = [writers, readers].some(list => list.truncated || list.missingBrokers.length > 0);
  return [
    rows.length > 0 && listTable([[t('user')], [t('tm_use')], [t('tm_client')], [t('host')], [t('tm_last')]], rows),
    isPartial
      ? h('p', {class: 'warntext'}, t('tm_partial'))
      : !rows.length && h('p', {class: 'empty'}, t('tm_noclients')),
  ];
}
