// The dialogs that reset the offsets of a group, revert a reset, and delete a group.

import {h, table, clock} from '../dom.js';
import {count, figure, parse} from '../figures.js';
import {actionDialog, confirmationField, option, withName} from '../dialog.js';
import {get, post} from '../net.js';
import {t, addWords} from '../words.js';
import {previewOf} from './consequences.js';
import {lagOf} from './lag.js';
import {partitionField, positionFields, positionOf} from './position.js';

addWords({
  en: {
    ga_reset: 'Reset offsets',
    ga_to: 'New position',
    ga_earliest: 'earliest',
    ga_latest: 'latest',
    ga_old: 'Old offset',
    ga_new: 'New offset',
    ga_effect: 'Effect',
    ga_skips: 'skips {n}',
    ga_repeats: 'repeats {n}',
    ga_mayskip: 'skips up to {n}',
    ga_uncounted: 'Up to {n} records are also skipped in partitions without a committed offset.',
    ga_totals: 'Records skipped: {skipped}. Records read again: {repeated}.',
    ga_members: 'The group has active members. Stop its consumers first.',
    ga_done: 'The offsets were reset at {time}.',
    ga_undo: 'Undo',
    ga_undotitle: 'Undo the reset',
    ga_undohint: 'The group returns to the offsets that it had before the reset.',
    ga_undone: 'The previous offsets were restored.',
    ga_removes: 'Offsets that the reset added are deleted ({n}). The commands below do not delete them.',
    ga_delete: 'Delete group',
    ga_loses:
      'This deletes the committed offsets of {group}. A consumer that joins later starts at the position set by auto.offset.reset.',
    ga_offsets: 'Committed offsets: {n}. Lag: {lag}.',
    ga_sure: 'Type the group ID to confirm.',
  },
  ko: {
    ga_reset: '오프셋 재설정',
    ga_to: '새 위치',
    ga_earliest: '처음',
    ga_latest: '끝',
    ga_old: '이전 오프셋',
    ga_new: '새 오프셋',
    ga_effect: '영향',
    ga_skips: '{n}개 건너뜀',
    ga_repeats: '{n}개 다시 읽음',
    ga_mayskip: '최대 {n}개 건너뜀',
    ga_uncounted: '커밋된 오프셋이 없는 파티션에서도 레코드를 최대 {n}개 건너뜁니다.',
    ga_totals: '건너뛰는 레코드 수: {skipped}. 다시 읽는 레코드 수: {repeated}.',
    ga_members: '그룹에 활성 멤버가 있습니다. 먼저 컨슈머를 중지하세요.',
    ga_done: '{time}에 오프셋을 재설정했습니다.',
    ga_undo: '실행 취소',
    ga_undotitle: '재설정 취소',
    ga_undohint: '그룹의 오프셋을 재설정 이전으로 되돌립니다.',
    ga_undone: '이전 오프셋을 복원했습니다.',
    ga_removes: '재설정으로 추가된 오프셋 {n}개는 삭제됩니다. 아래 명령은 이 오프셋을 삭제하지 않습니다.',
    ga_delete: '그룹 삭제',
    ga_loses:
      '{group} 그룹의 커밋된 오프셋을 삭제합니다. 이후에 참여하는 컨슈머는 auto.offset.reset에 설정된 위치에서 시작합니다.',
    ga_offsets: '커밋된 오프셋: {n}개. 지연(lag): {lag}.',
    ga_sure: '확인하려면 그룹 ID를 입력하세요.',
  },
});

const RESETS_KEPT = 5;
/** The last reset of each group as {user, at, result}, oldest first. It lasts as long as the browser's tab and the login, so that Undo does. */
const resets = () => new Map(parse(sessionStorage.getItem('dure.resets')));

function setReset(group, reset) {
  const others = [...resets()].filter(([name]) => name !== group).slice(-RESETS_KEPT);
  sessionStorage.setItem('dure.resets', JSON.stringify(reset ? [...others, [group, reset]] : others));
}

const totals = ({skipped, repeated, uncounted}) =>
  t('ga_totals', {skipped: count(skipped), repeated: count(repeated)}) +
  (uncounted ? ' ' + t('ga_uncounted', {n: count(uncounted)}) : '');
const members = n => n > 0 && h('p', {class: 'badtext'}, t('ga_members'));
const partial = (shown, total) =>
  total > shown && h('p', {class: 'soft'}, t('of', {from: 1, to: count(shown), total: count(total)}));

function effect({distance, uncounted}) {
  if (uncounted) return h('span', {class: 'warntext'}, t('ga_mayskip', {n: count(uncounted)}));
  if (!distance) return '–';
  return distance > 0
    ? h('span', {class: 'warntext'}, t('ga_skips', {n: count(distance)}))
    : t('ga_repeats', {n: count(-distance)});
}

/** Returns the result of the user's last reset of a group, and its Undo button, which calls `done` with a message. */
export function lastOutcome(group, user, done) {
  const last = resets().get(group);
  if (!last || last.user !== user) return null;
  return [
    h('span', {class: 'goodtext'}, t('ga_done', {time: clock(last.at)}), ' ', totals(last.result)),
    h('button', {onclick: () => undoReset(group, last.result.undo, done)}, t('ga_undo')),
  ];
}

/** Calls `done` after the reset, which `lastOutcome` then describes. */
export function resetOffsets({id: group, topicNames, commits}, user, done) {
  const values = data =>
    positionOf(data) && {group, topic: data.get('topic'), partition: data.get('partition'), to: positionOf(data).to};
  const choices = topicNames.map(name => h('option', {value: name}, name));
  const topic = commits
    ? h('select', {name: 'topic'}, choices.length > 1 && h('option', {value: ''}, t('all')), choices)
    : h('input', {name: 'topic', required: true, autocomplete: 'off'});
  const offsetsOf = plan => JSON.stringify([plan.total, plan.partitions.map(p => [p.topic, p.partition, p.previous])]);
  let shown = null;
  actionDialog({
    title: t('ga_reset'),
    danger: true,
    fields: [
      h(
        'div',
        {class: 'row'},
        positionFields(t('ga_to'), [
          ['earliest', t('ga_earliest')],
          ['latest', t('ga_latest')],
          ['offset', t('fromoffset')],
          ['time', t('fromtime')],
        ]),
      ),
      h('div', {class: 'row'}, h('label', {class: 'field'}, t('topic'), topic), partitionField()),
    ],
    preview: {
      values,
      unchanged: async () => offsetsOf(await get('group/reset', shown.asked)) === shown.offsets,
      async load(asked) {
        const plan = await get('group/reset', asked);
        shown = {asked, offsets: offsetsOf(plan)};
        return [
          members(plan.members),
          h('p', {}, h('b', {}, totals(plan))),
          table(
            [[t('partition')], [t('ga_old'), 'num'], [t('ga_new'), 'num'], [t('ga_effect'), 'num']],
            plan.partitions.map(p => [t('move', p), count(p.previous ?? -1), count(p.offset), effect(p)]),
          ),
          partial(plan.partitions.length, plan.total),
        ];
      },
    },
    command: data => [
      'group',
      'reset',
      withName(
        group,
        option('--topic', data.get('topic')),
        option('--partition', data.get('partition')),
        '--to',
        positionOf(data)?.word ?? data.get('kind').toUpperCase(),
      ),
    ],
    async submit(data) {
      const result = await post('group/reset', values(data));
      setReset(group, {user, at: Date.now(), result});
      done();
    },
  });
}

/**
 * Reverts a reset. "group reset --undo" knows only the resets made on the command line, so the equivalent commands name the
 * previous offsets. `undo` maps "offsets.TOPIC" to a list of PARTITION:OLD:NEW.
 */
function undoReset(group, undo, done) {
  const entries = Object.entries(undo).flatMap(([name, list]) =>
    list.split(',').map(entry => [name.replace('offsets.', ''), ...entry.split(':')]),
  );
  const restored = entries.filter(([, , offset]) => offset !== '');
  const removed = entries.length - restored.length;
  actionDialog({
    title: t('ga_undotitle'),
    fields: [
      h('p', {}, t('ga_undohint')),
      removed > 0 && h('p', {class: 'soft'}, t('ga_removes', {n: count(removed)})),
    ],
    commands: () =>
      restored.map(([topic, partition, offset]) => [
        'group',
        'reset',
        withName(group, option('--topic', topic), '--partition', partition, '--to', offset),
      ]),
    async submit() {
      await post('group/undo', {group, ...undo});
      setReset(group, null);
      done(t('ga_undone'));
    },
  });
}

export function deleteGroup(group) {
  actionDialog({
    title: t('ga_delete'),
    danger: true,
    fields: [h('p', {}, t('ga_loses', {group})), confirmationField(t('ga_sure'))],
    preview: {
      values: () => ({group, membersFrom: 0}),
      async load(asked) {
        const g = await get('group', asked);
        return [
          (await previewOf('group/delete', {group})).elements,
          h('p', {}, h('b', {}, t('ga_offsets', {n: count(g.total), lag: lagOf(g)}))),
          g.total > 0 &&
            table(
              [[t('partition')], [t('committed'), 'num'], [t('lag'), 'num']],
              g.lags.map(l => [t('move', l), count(l.committed), figure(l.lag)]),
            ),
          partial(g.lags.length, g.total),
        ];
      },
    },
    command: () => ['group', 'delete', withName(group)],
    async submit(data) {
      await post('group/delete', {group, confirm: data.get('confirm')});
      setReset(group, null);
      location.hash = '#/groups';
    },
  });
}
