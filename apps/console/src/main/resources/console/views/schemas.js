// The Schemas tab of a topic: its subjects in the built-in registry, each with one of its versions.

import {h, fill} from '../dom.js';
import {commandLine, withName} from '../dialog.js';
import {get, inTurn} from '../net.js';
import {t, addWords} from '../words.js';
import {changesOf, schemaText} from './schema-changes.js';
import {FORMATS, registerDialog} from './schema-register.js';

addWords({
  en: {
    schemas: 'Schemas',
    sc_version: 'Version',
    sc_latest: '{version} (latest)',
    sc_facts: 'ID {id} · {format} · compatibility {level}',
    sc_reference: 'Refers to {name}: {subject}, version {version}',
    sc_none: 'The built-in registry has no schema for this topic. Serializers register theirs, or you can add a file:',
    sc_truncated: 'Only the first subjects are shown.',
    sc_compare: 'Changes since',
    sc_add: 'Add a version',
    sc_add_value: 'Add a schema for the values',
    sc_add_key: 'Add a schema for the keys',
  },
  ko: {
    schemas: '스키마',
    sc_version: '버전',
    sc_latest: '{version} (최신)',
    sc_facts: 'ID {id} · {format} · 호환성 {level}',
    sc_reference: '{name} 참조: {subject}, 버전 {version}',
    sc_none:
      '내장 레지스트리에 이 토픽의 스키마가 없습니다. 시리얼라이저가 등록하거나, 다음 명령으로 파일을 추가할 수 있습니다.',
    sc_truncated: '처음 몇 개의 서브젝트만 표시합니다.',
    sc_compare: '비교할 버전',
    sc_add: '버전 추가',
    sc_add_value: '값의 스키마 추가',
    sc_add_key: '키의 스키마 추가',
  },
});

const REFRESH_MS = 5000;

const failed = failure => h('p', {class: 'badtext'}, t('failed', {why: failure.message}));
const command = (...words) => h('div', {class: 'command'}, h('code', {}, commandLine('schema', words)));

/**
 * @param chosen the older versions that the user has selected, by subject
 * @param added called with a message after a registration; null if the user may not register
 */
function card({subject, compatibility, versions}, chosen, added) {
  const shown = h('div', {class: 'stack'}, t('loading'));
  const options = versions.map((version, i) =>
    h('option', {value: version, selected: version === chosen.get(subject)}, i ? version : t('sc_latest', {version})),
  );
  const select = h('select', {onchange: () => load()}, options);
  const other = h(
    'select',
    {onchange: () => load()},
    h('option', {value: ''}, '–'),
    versions.map(version => h('option', {value: version}, version)),
  );
  const load = inTurn(async () => {
    chosen.set(subject, select.selectedIndex > 0 && Number(select.value));
    try {
      const {version, id, format, references, schema} = await get('schema', {subject, version: select.value});
      const before =
        other.value && other.value !== select.value && (await get('schema', {subject, version: other.value}));
      fill(
        shown,
        h(
          'p',
          {class: 'soft'},
          t('sc_facts', {id: String(id), format: FORMATS[format] ?? format, level: compatibility}),
        ),
        references.map(reference => h('p', {class: 'soft'}, t('sc_reference', reference))),
        before ? changesOf(before.schema, schema) : h('pre', {class: 'value', tabindex: 0}, schemaText(schema)),
        command('show', withName(subject, '--version', version)),
      );
    } catch (failure) {
      fill(shown, failed(failure));
    }
  });
  load();
  const add = () =>
    get('schema', {subject, version: versions[0]}).then(
      latest => registerDialog(subject, latest, added),
      failure => fill(shown, failed(failure)),
    );
  const head = h(
    'div',
    {class: 'head'},
    h('h2', {}, subject),
    h(
      'div',
      {class: 'row'},
      h('label', {}, t('sc_version'), ' ', select),
      versions.length > 1 && h('label', {}, t('sc_compare'), ' ', other),
      added && h('button', {onclick: add}, t('sc_add')),
    ),
  );
  return h('section', {class: 'card schema'}, head, shown);
}

export function schemasOf(body, topic) {
  const chosen = new Map();
  let drawn = '';
  let loadedAt = 0;
  const said = h('p', {role: 'status', class: 'goodtext note'});
  const added = message => {
    said.textContent = message;
    load();
  };
  const firstOf = part =>
    h('button', {onclick: () => registerDialog(`${topic}-${part}`, null, added)}, t('sc_add_' + part));
  body.append(h('section', {class: 'card'}, t('loading')));
  const load = inTurn(async () => {
    loadedAt = Date.now();
    try {
      const [{subjects, truncated}, may] = await Promise.all([get('topic/schemas', {topic}), get('rights', {topic})]);
      const missing = ['value', 'key'].filter(part => subjects.every(it => it.subject !== `${topic}-${part}`));
      // Drawing only changes keeps the scroll position in a long schema.
      if (drawn === JSON.stringify(subjects)) return;
      drawn = JSON.stringify(subjects);
      fill(
        body,
        said,
        subjects.length > 0
          ? subjects.map(subject => card(subject, chosen, may.write ? added : null))
          : h('section', {class: 'card'}, h('p', {}, t('sc_none')), command('register', withName(topic), 'FILE')),
        may.write && missing.length > 0 && h('div', {class: 'row'}, missing.map(firstOf)),
        truncated && h('p', {class: 'soft'}, t('sc_truncated')),
      );
    } catch (failure) {
      drawn = '';
      fill(body, h('section', {class: 'card'}, failed(failure)));
    }
  });
  load();
  return {
    async beat() {
      if (Date.now() - loadedAt > REFRESH_MS) await load();
    },
  };
}
