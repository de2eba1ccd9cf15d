// The deleted topics that can still be restored.

import {actionDialog} from '../dialog.js';
import {h, fill, renew, moment} from '../dom.js';
import {count} from '../figures.js';
import {get, inTurn, post} from '../net.js';
import {t, addWords} from '../words.js';
import {age} from './lag.js';
import {listState, listTable} from './listing.js';
import {TOPIC_NAME} from './topic-actions.js';

addWords({
  en: {
    deletedtopics: 'Deleted topics',
    deletedat: 'Deleted',
    restorableuntil: 'Restorable until',
    deletedactions: 'Actions',
    nodeletedtopics: 'There are no deleted topics to restore.',
    deletedhint: 'A deleted topic is erased earlier if a broker runs low on disk space or memory.',
    deletedshown: 'Showing the newest {n} of {all}. Use the filter to find the others.',
    restoretopic: 'Restore',
    restoretitle: 'Restore {topic}',
    restorename: 'Restore as',
    restorehint: 'The topic returns with its records, settings and group offsets.',
    restoredtopic: 'Restored topic',
    purgetopic: 'Purge',
    purgetitle: 'Purge {topic}',
    purgedtopic: 'Erased topic {topic}.',
    purgedkept: 'Erased topic {topic} from the cluster. The backup keeps it for up to {time}.',
    purgedearlier: 'Erased topic {topic}. Its records may remain at other locations of the backup: {locations}',
    purgehint:
      'This erases the records of {topic} on every broker, and cannot be undone. If you have ALTER on the cluster, it also erases them from the backup. Type the topic name to confirm.',
  },
  ko: {
    deletedtopics: '삭제된 토픽',
    deletedat: '삭제 시각',
    restorableuntil: '복원 기한',
    deletedactions: '작업',
    nodeletedtopics: '복원할 수 있는 삭제된 토픽이 없습니다.',
    deletedhint: '브로커의 디스크 공간이나 메모리가 부족하면 삭제된 토픽은 기한 전에 영구 삭제됩니다.',
    deletedshown: '전체 {all}개 중 최근 {n}개를 표시합니다. 나머지는 필터로 찾으세요.',
    restoretopic: '복원',
    restoretitle: '{topic} 복원',
    restorename: '복원할 이름',
    restorehint: '레코드, 설정, 그룹 오프셋과 함께 토픽을 복원합니다.',
    restoredtopic: '복원된 토픽:',
    purgetopic: '영구 삭제',
    purgetitle: '{topic} 영구 삭제',
    purgedtopic: '{topic} 토픽을 영구 삭제했습니다.',
    purgedkept: '{topic} 토픽을 클러스터에서 영구 삭제했습니다. 백업에는 최대 {time} 동안 남습니다.',
    purgedearlier: '{topic} 토픽을 영구 삭제했습니다. 백업의 다른 위치에 레코드가 남아 있을 수 있습니다: {locations}',
    purgehint:
      '{topic} 토픽의 레코드를 모든 브로커에서 지우며 되돌릴 수 없습니다. 클러스터에 ALTER 권한이 있으면 백업에서도 지웁니다. 확인하려면 토픽 이름을 입력하세요.',
  },
});

/** Returns the link from the topic list to this view. */
export function deletedLink() {
  return h('a', {href: '#/topics?deleted'}, t('deletedtopics'));
}

export function openDeleted(main, values) {
  const listing = listState('topics', values, () => load());
  let stale = false; // the last request failed
  const body = h('div', {class: 'card'}, t('loading'));
  const said = h('span', {role: 'status', class: 'goodtext'});
  main.append(
    h(
      'div',
      {class: 'head'},
      h('a', {href: '#/topics'}, t('topics')),
      h('span', {class: 'soft'}, '/'),
      h('h1', {}, t('deletedtopics')),
      said,
      h('span', {class: 'grow'}),
      listing.filter,
    ),
    h('div', {class: 'stack'}, body, h('p', {class: 'soft'}, t('deletedhint'))),
  );

  const done = (...message) => {
    fill(said, ...message);
    load();
  };
  const row = topic => [
    topic.name,
    h(
      'div',
      {class: 'row', 'data-id': topic.id},
      topic.restore ? h('button', {onclick: () => restore(topic, done)}, t('restoretopic')) : null,
      topic.purge ? h('button', {class: 'danger', onclick: () => purge(topic, done)}, t('purgetopic')) : null,
    ),
    count(topic.partitions),
    moment(topic.deleted),
    moment(topic.until),
  ];
  const load = inTurn(async () => {
    const {filter} = listing.values();
    try {
      const page = await get('deleted', {filter});
      renew(
        body,
        page.topics.length
          ? listTable(
              [[t('topic')], [t('deletedactions')], [t('partitions'), 'num'], [t('deletedat')], [t('restorableuntil')]],
              page.topics.map(row),
            )
          : h('p', {class: 'empty'}, t(filter ? 'notopicmatch' : 'nodeletedtopics')),
        page.total > page.topics.length &&
          h('p', {class: 'soft'}, t('deletedshown', {n: count(page.topics.length), all: count(page.total)})),
      );
      stale = false;
    } catch (failure) {
      renew(body, h('p', {class: 'badtext'}, t('failed', {why: failure.message})));
      stale = true;
    }
  });

  return {
    turn: to => to.values.has('deleted') && listing.turn(to),
    async beat(now, changed) {
      if (changed || stale) await load();
    },
  };
}

/** Returns the arguments that select the topic. A name that starts with a dash must follow the options. */
function selecting(topic, ...options) {
  const all = [...options, '--id', topic.id];
  return topic.name.startsWith('-') ? [all, '--', topic.name] : [topic.name, all];
}

function restore(topic, done) {
  actionDialog({
    title: t('restoretitle', {topic: topic.name}),
    button: t('restoretopic'),
    fields: [
      h('p', {}, t('restorehint')),
      h(
        'label',
        {class: 'field'},
        t('restorename'),
        h('input', {
          name: 'as',
          value: topic.name,
          required: true,
          maxlength: 249,
          pattern: TOPIC_NAME,
          autocomplete: 'off',
        }),
      ),
    ],
    command: data => ['topic', 'restore', selecting(topic, data.get('as') !== topic.name && ['--as', data.get('as')])],
    async submit(data) {
      const name = data.get('as');
      await post('deleted/restore', {id: topic.id, as: name});
      done(t('restoredtopic'), ' ', h('a', {href: '#/topics/' + encodeURIComponent(name)}, name));
    },
  });
}

function purge(topic, done) {
  actionDialog({
    title: t('purgetitle', {topic: topic.name}),
    button: t('purgetopic'),
    danger: true,
    fields: h(
      'label',
      {class: 'field'},
      t('purgehint', {topic: topic.name}),
      h('input', {name: 'confirm', required: true, autocomplete: 'off'}),
    ),
    command: () => ['topic', 'delete', selecting(topic, '--purge')],
    async submit(data) {
      const request = {id: topic.id, confirm: data.get('confirm')};
      const {keptInBackupMs, earlierLocations = []} = await post('deleted/purge', request);
      const erased = earlierLocations.length
        ? t('purgedearlier', {topic: topic.name, locations: earlierLocations.join(', ')})
        : t('purgedtopic', {topic: topic.name});
      done(keptInBackupMs ? t('purgedkept', {topic: topic.name, time: age(keptInBackupMs / 1000)}) : erased);
    },
  });
}
