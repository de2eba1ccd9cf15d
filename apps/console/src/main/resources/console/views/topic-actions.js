// The dialogs that create, extend, truncate, reassign and delete a topic.

import {h, fill} from '../dom.js';
import {count} from '../figures.js';
import {actionDialog, confirmationField, option, valuesOf, withName} from '../dialog.js';
import {get, inTurn, post} from '../net.js';
import {t, addWords} from '../words.js';
import {consequences, previewOf} from './consequences.js';
import {partitionField, positionFields, positionOf} from './position.js';

addWords({
  en: {
    ta_third:
      'It has three replicas instead of two, so that writes continue on two disks while a broker is offline. To keep two, create it with min.insync.replicas 1 (writes then continue on one disk) or 2 (writes then stop).',
    ta_recreated: '{topic} was deleted and created again. This page now shows the new topic.',
    ta_retention: 'Retention',
    ta_retentionhint: 'A duration with a unit, such as 12h or 7d, or -1 for no limit',
    ta_grow: 'Add partitions',
    ta_count: 'New number of partitions',
    ta_grown: '{topic} now has {n} partitions.',
    ta_growhint: 'The current number is {n}. Partitions cannot be removed.',
    ta_truncate: 'Delete records',
    ta_which: 'Records to delete',
    ta_all: 'all',
    ta_offset: 'before an offset',
    ta_time: 'before a time',
    ta_preview: 'Records that will be deleted: {deleted} of {stored}.',
    ta_sure: 'Deleted records cannot be restored. Type the topic name to confirm.',
    ta_truncated: 'Records deleted: {deleted}.',
    ta_move: 'Move',
    ta_movetitle: 'Move the replicas of {name}',
    ta_brokers: 'Brokers',
    ta_moved: 'Requested the reassignment of {name}.',
    ta_movehint: 'Enter broker IDs separated by commas. The first is the preferred leader. Online brokers: {brokers}.',
  },
  ko: {
    ta_third:
      '브로커 하나가 오프라인이어도 디스크 두 개에 계속 쓸 수 있도록 복제본을 두 개 대신 세 개로 만들었습니다. 두 개로 유지하려면 min.insync.replicas를 1(디스크 하나로 계속 쓰기)이나 2(쓰기 중단)로 지정해 생성하세요.',
    ta_recreated: '{topic} 토픽이 삭제된 뒤 다시 생성되었습니다. 이 페이지는 이제 새 토픽을 표시합니다.',
    ta_retention: '보존 기간',
    ta_retentionhint: '12h, 7d처럼 단위가 있는 기간. 제한이 없으면 -1',
    ta_grow: '파티션 추가',
    ta_count: '새 파티션 수',
    ta_grown: '{topic} 토픽의 파티션이 {n}개가 되었습니다.',
    ta_growhint: '현재 {n}개입니다. 파티션은 줄일 수 없습니다.',
    ta_truncate: '레코드 삭제',
    ta_which: '삭제할 레코드',
    ta_all: '전체',
    ta_offset: '특정 오프셋 이전',
    ta_time: '특정 시각 이전',
    ta_preview: '레코드 {stored}개 중 {deleted}개가 삭제됩니다.',
    ta_sure: '삭제된 레코드는 복구할 수 없습니다. 확인하려면 토픽 이름을 입력하세요.',
    ta_truncated: '레코드 {deleted}개를 삭제했습니다.',
    ta_move: '이동',
    ta_movetitle: '{name}의 복제본 이동',
    ta_brokers: '브로커',
    ta_moved: '{name}의 재할당을 요청했습니다.',
    ta_movehint: '브로커 ID를 쉼표로 구분해 입력하세요. 첫 번째 브로커가 선호 리더입니다. 온라인 브로커: {brokers}.',
  },
});

/** The pattern of a field for a new topic's name, which the dialog trims. */
export const TOPIC_NAME = ' *[a-zA-Z0-9._\\-]+ *';

/** Like the other dialogs, calls `done` with a message after the action has succeeded. */
export function createTopic(done) {
  const values = data => ({
    topic: data.get('topic'),
    partitions: data.get('partitions'),
    replicas: data.get('replicas'),
    'set.cleanup.policy': data.get('cleanup'),
    'set.retention.ms': data.get('retention') ?? '',
    'set.min.insync.replicas': data.get('minimum'),
  });
  // A number without a unit would mean milliseconds.
  const retention = h('input', {
    name: 'retention',
    pattern: ' *(-1|[0-9].*[a-z]) *',
    title: t('ta_retentionhint'),
    placeholder: t('defaults'),
    autocomplete: 'off',
    autocapitalize: 'off',
  });
  const onCleanup = ({target}) => {
    retention.disabled = target.value === 'compact';
  };
  // The form can be submitted while this is loading, because creating a topic destroys nothing.
  const notices = h('div', {class: 'preview', 'aria-live': 'polite'});
  const preview = inTurn(async () => {
    const asked = values(valuesOf(form));
    fill(notices, asked.topic && (await previewOf('topics', asked).catch(() => null))?.elements);
  });
  const {form} = actionDialog({
    title: t('create'),
    fields: [
      h(
        'label',
        {class: 'field'},
        t('name'),
        h('input', {
          name: 'topic',
          required: true,
          maxlength: 249,
          pattern: TOPIC_NAME,
          autocomplete: 'off',
          autocapitalize: 'off',
        }),
      ),
      h(
        'div',
        {class: 'row'},
        h(
          'label',
          {class: 'field'},
          t('partitions'),
          h('input', {name: 'partitions', type: 'number', min: 1, max: 10000, placeholder: t('defaults')}),
        ),
        h(
          'label',
          {class: 'field'},
          t('replicas'),
          h('input', {name: 'replicas', type: 'number', min: 1, max: 100, placeholder: t('defaults')}),
        ),
        h(
          'label',
          {class: 'field'},
          t('cleanup'),
          h(
            'select',
            {name: 'cleanup', oninput: onCleanup},
            h('option', {value: ''}, t('delete')),
            h('option', {value: 'compact'}, t('compact')),
          ),
        ),
      ),
      h('label', {class: 'field'}, t('ta_retention'), retention, h('small', {class: 'soft'}, t('ta_retentionhint'))),
      h(
        'label',
        {class: 'field'},
        'min.insync.replicas',
        h('input', {name: 'minimum', type: 'number', min: 1, max: 100, placeholder: t('defaults')}),
      ),
      notices,
    ],
    command: data => [
      'topic',
      'create',
      withName(
        values(data).topic || 'NAME',
        option('--partitions', data.get('partitions')),
        option('--replicas', data.get('replicas')),
        option('-c', data.get('cleanup') && 'cleanup.policy=compact'),
        option('-c', data.get('retention') && `retention.ms=${data.get('retention')}`),
        option('-c', data.get('minimum') && `min.insync.replicas=${data.get('minimum')}`),
      ),
    ],
    async submit(data) {
      const created = await post('topics', values(data));
      done(t('created', created) + (created.notice ? ' ' + t('ta_third') : ''));
    },
  });
  form.addEventListener('input', preview);
}

export function deleteTopic(topic) {
  const {dialog} = actionDialog({
    title: t('remove'),
    danger: true,
    fields: confirmationField(t('sure', {topic})),
    preview: consequences('topic/delete', () => ({topic})),
    command: () => ['topic', 'delete', withName(topic)],
    async submit(data) {
      await post('topic/delete', {topic, confirm: data.get('confirm')});
      if (dialog.open) location.hash = '#/topics';
    },
  });
}

export function addPartitions(topic, current, done) {
  const {form} = actionDialog({
    title: t('ta_grow'),
    fields: [
      h('p', {}, t('ta_growhint', {n: count(current)})),
      h(
        'label',
        {class: 'field'},
        t('ta_count'),
        h('input', {name: 'to', type: 'number', min: current + 1, value: current + 1, required: true}),
      ),
    ],
    preview: consequences('topic/partitions', data => (data.get('to') ? {topic, to: data.get('to')} : null)),
    command: data => ['topic', 'add-partitions', withName(topic, '--to', data.get('to') || 'N')],
    async submit(data) {
      await post('topic/partitions', {topic, to: data.get('to')});
      done(t('ta_grown', {topic, n: count(Number(data.get('to')))}));
    },
  });
  form.elements.to.select();
}

export function deleteRecords(topic, partitions, done) {
  const values = data => positionOf(data) && {topic, partition: data.get('partition'), to: positionOf(data).to};
  const counts = ({deleted, stored}) => ({deleted: count(deleted), stored: count(stored)});
  const {form} = actionDialog({
    title: t('ta_truncate'),
    danger: true,
    fields: [
      h(
        'div',
        {class: 'row'},
        positionFields(t('ta_which'), [
          ['latest', t('ta_all')],
          ['offset', t('ta_offset')],
          ['time', t('ta_time')],
        ]),
        partitionField(partitions),
      ),
      confirmationField(t('ta_sure')),
    ],
    preview: {
      values,
      load: async asked => [
        h('p', {}, t('ta_preview', counts(await get('topic/truncate', asked)))),
        (await previewOf('topic/truncate', asked)).elements,
      ],
    },
    command: data => [
      'topic',
      'truncate',
      withName(
        topic,
        option('--partition', data.get('partition')),
        option('--to', data.get('kind') !== 'latest' && (positionOf(data)?.word ?? data.get('kind').toUpperCase())),
        '--yes',
      ),
    ],
    async submit(data) {
      done(t('ta_truncated', counts(await post('topic/truncate', {...values(data), confirm: data.get('confirm')}))));
    },
  });
  form.elements.confirm.focus();
}

export function moveReplicas(topic, {p: partition, replicas}, brokers, done) {
  const name = topic + '-' + partition;
  const target = data => data.get('to').replaceAll(' ', '');
  const {form} = actionDialog({
    title: t('ta_movetitle', {name}),
    button: t('ta_move'),
    fields: [
      h(
        'p',
        {},
        t('ta_movehint', {
          brokers: brokers
            .filter(b => b.live)
            .map(b => b.id + (b.rack ? ` (${b.rack})` : ''))
            .join(', '),
        }),
      ),
      h(
        'label',
        {class: 'field'},
        t('ta_brokers'),
        h('input', {name: 'to', value: replicas.join(','), required: true, autocomplete: 'off'}),
      ),
    ],
    preview: consequences('topic/reassign', data =>
      /[^,]$/.test(target(data)) ? {topic, partition, to: target(data)} : null,
    ),
    command: data => [
      'topic',
      'reassign',
      withName(topic, '--partition', partition, '--to', target(data) || 'BROKERS'),
    ],
    async unchanged() {
      const {partitions} = await get('topic', {topic, from: partition});
      return String(partitions.find(({p}) => p === partition)?.replicas) === String(replicas);
    },
    async submit(data) {
      await post('topic/reassign', {topic, partition, to: data.get('to')});
      done(t('ta_moved', {name}));
    },
  });
  form.elements.to.select();
}
