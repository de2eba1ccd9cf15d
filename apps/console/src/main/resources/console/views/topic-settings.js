// The Settings tab of a topic: its overrides, the inherited settings, and the settings without effect.

import {h} from '../dom.js';
import {actionDialog, withName} from '../dialog.js';
import {get, post} from '../net.js';
import {t, addWords, currentLanguage} from '../words.js';
import {previewOf} from './consequences.js';
import {listTable, reloading} from './listing.js';
import {KOREAN_DESCRIPTIONS} from './topic-settings-ko.js';

addWords({
  en: {
    ts_edit: 'Edit',
    ts_editone: 'Edit {key}',
    ts_save: 'Save',
    ts_default: 'Default',
    ts_usedefault: 'Use the default ({value})',
    ts_saved: 'Changed {key}.',
    ts_inherited: 'Other settings',
    ts_noeffect: 'Settings without effect ({n})',
    ts_nolimit: 'no limit',
    ts_bytes: '{n} bytes',
    ts_duration: 'A duration such as 30s, 12h or 7d. A number without a unit is in milliseconds.',
    ts_size: 'A size such as 500KiB, 10MiB or 1GiB. A number without a unit is in bytes.',
    ts_ineffective: 'Changing this setting has no effect.',
    ts_stored: 'Stored {key}, but this setting has no effect.',
    ts_keeps: 'This change deletes no existing records.',
    ts_accept: 'I understand that deleted records cannot be restored',
  },
  ko: {
    ts_edit: '수정',
    ts_editone: '{key} 수정',
    ts_save: '저장',
    ts_default: '기본값',
    ts_usedefault: '기본값 사용({value})',
    ts_saved: '{key} 설정을 변경했습니다.',
    ts_inherited: '기타 설정',
    ts_noeffect: '효과가 없는 설정({n}개)',
    ts_nolimit: '제한 없음',
    ts_bytes: '{n} 바이트',
    ts_duration: '30s, 12h, 7d와 같은 기간입니다. 단위가 없으면 밀리초입니다.',
    ts_size: '500KiB, 10MiB, 1GiB와 같은 크기입니다. 단위가 없으면 바이트입니다.',
    ts_ineffective: '이 설정은 변경해도 효과가 없습니다.',
    ts_stored: '{key} 설정을 저장했지만 이 설정은 효과가 없습니다.',
    ts_keeps: '이 변경으로 삭제되는 기존 레코드는 없습니다.',
    ts_accept: '삭제된 레코드는 복구할 수 없음을 이해했습니다',
  },
});

const DELETING = ['retention.ms', 'retention.bytes', 'cleanup.policy'];
/** The settings that are changed most often. They are listed first. */
const COMMON = [...DELETING, 'max.message.bytes', 'min.insync.replicas', 'durability', 'compression.type'];
const MAX_LONG = '9223372036854775807';

const rank = ({name}) => (COMMON.includes(name) ? COMMON.indexOf(name) : COMMON.length);
const description = setting => (currentLanguage() === 'ko' && KOREAN_DESCRIPTIONS[setting.name]) || setting.description;

/** Adds the unit to a value for which the broker has found no larger one. */
export function display(name, value) {
  if (value === MAX_LONG || (value === '-1' && name.startsWith('retention.'))) return t('ts_nolimit');
  if (/^\d+$/.test(value) && name.endsWith('.ms')) return t('ms', {n: BigInt(value).toLocaleString()});
  if (/^\d+$/.test(value) && name.endsWith('.bytes')) return t('ts_bytes', {n: BigInt(value).toLocaleString()});
  return value || '–';
}

/** Shows the records that a change removes. If there may be any, the form requires a confirmation. */
async function lossOf(values) {
  const {elements, isLoss} = await previewOf('topic/settings', values);
  if (!isLoss) return [elements, DELETING.includes(values.key) && h('p', {class: 'soft'}, t('ts_keeps'))];
  return [elements, h('label', {}, h('input', {type: 'checkbox', required: true}), t('ts_accept'))];
}

/** @param settings all settings, as they are shown */
function edit(topic, setting, settings, done) {
  const key = setting.name;
  // The records that one of these settings deletes depend on the others.
  const relevant = DELETING.includes(key) ? DELETING : [key];
  const stateOf = all => JSON.stringify(relevant.map(name => all.find(s => s.name === name)?.value));
  const values = data => (data.has('unset') ? {topic, key, unset: true} : {topic, key, value: data.get('value')});
  const value = h('input', {
    name: 'value',
    value: setting.formatted,
    required: true,
    autocomplete: 'off',
    spellcheck: 'false',
  });
  const unit = key.endsWith('.ms') ? 'ts_duration' : key.endsWith('.bytes') ? 'ts_size' : null;
  actionDialog({
    title: t('ts_editone', {key}),
    button: t('ts_save'),
    fields: [
      h('p', {}, description(setting)),
      h('label', {class: 'field'}, t('value'), value),
      unit && h('p', {class: 'soft'}, t(unit)),
      setting.source === 'TOPIC'
        ? h(
            'label',
            {},
            h('input', {
              type: 'checkbox',
              name: 'unset',
              oninput: ({target}) => {
                value.disabled = target.checked;
              },
            }),
            t('ts_usedefault', {value: display(key, setting.default)}),
          )
        : h('p', {class: 'soft'}, `${t('ts_default')}: ${display(key, setting.default)}`),
      !setting.hasEffect && h('p', {class: 'warntext'}, t('ts_ineffective')),
    ],
    preview: {values: data => (data.has('unset') || data.get('value') ? values(data) : null), load: lossOf},
    command: data =>
      data.has('unset')
        ? ['config', 'unset', 'topic', withName(topic), key]
        : ['config', 'set', 'topic', withName(topic), `${key}=${data.get('value')}`],
    unchanged: async () => stateOf((await get('topic/settings', {topic})).settings) === stateOf(settings),
    async submit(data) {
      await post('topic/settings', values(data));
      done(t(setting.hasEffect || data.has('unset') ? 'ts_saved' : 'ts_stored', {key}));
    },
  });
  value.select();
}

export function settingsOf(body, topic, _, page) {
  let expanded = false;
  const content = h('div', {class: 'stack settings'}, t('loading'));
  body.append(content);

  const rows = (settings, all) =>
    listTable(
      [[t('setting')], [t('value')], [t('ts_default')], [t('source'), 'minor'], ['', 'num']],
      settings.map(s => [
        [h('code', {}, s.name), h('div', {class: 'soft'}, description(s))],
        h('b', {title: s.value}, display(s.name, s.formatted)),
        display(s.name, s.default),
        t('src_' + s.source),
        page.may().configure &&
          h(
            'button',
            {
              id: 'edit-' + s.name,
              'aria-label': t('ts_editone', {key: s.name}),
              onclick: () => edit(topic, s, all, page.done),
            },
            t('ts_edit'),
          ),
      ]),
    );

  return reloading(
    content,
    10_000,
    () => get('topic/settings', {topic}),
    ({settings}) => {
      settings.sort((a, b) => rank(a) - rank(b));
      const overrides = settings.filter(s => s.source === 'TOPIC');
      const inherited = settings.filter(s => s.source !== 'TOPIC');
      const unused = inherited.filter(s => !s.hasEffect);
      return [
        h(
          'section',
          {class: 'card'},
          h('h2', {}, t('changed')),
          overrides.length ? rows(overrides, settings) : h('p', {class: 'soft'}, t('alldefaults')),
        ),
        h(
          'section',
          {class: 'card'},
          h('h2', {}, t('ts_inherited')),
          rows(
            inherited.filter(s => s.hasEffect),
            settings,
          ),
        ),
        h(
          'details',
          {
            class: 'card',
            open: expanded,
            ontoggle: e => {
              expanded = e.target.open;
            },
          },
          h('summary', {}, t('ts_noeffect', {n: unused.length})),
          rows(unused, settings),
        ),
      ];
    },
  );
}
