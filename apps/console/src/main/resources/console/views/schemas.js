// The Schemas tab of a topic: its subjects in the built-in registry, each with one of its versions.

import {h, fill} from '../dom.js';
import {commandLine, withName} from '../dialog.js';
import {get, inTurn} from '../net.js';
import {t, addWords} from '../words.js';
import {hasMembers, jsonOf, membersOf} from './json.js';

addWords({
  en: {
    schemas: 'Schemas',
    sc_version: 'Version',
    sc_latest: '{version} (latest)',
    sc_facts: 'ID {id} · {format} · compatibility {level}',
    sc_reference: 'Refers to {name}: {subject}, version {version}',
    sc_none: 'The built-in registry has no schema for this topic. Serializers register theirs, or you can add a file:',
    sc_truncated: 'Only the first subjects are shown.',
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
  },
});

const REFRESH_MS = 5000;
const MAX_LINE_CHARS = 80;
const MAX_INDENT_CHARS = 40;
const FORMATS = {AVRO: 'Avro', PROTOBUF: 'Protobuf', JSON: 'JSON Schema'};

/** Formats JSON with one line for each member, unless the whole value fits on one. */
function indented(json, indent = '') {
  if (!hasMembers(json) || json.length <= MAX_LINE_CHARS || indent.length > MAX_INDENT_CHARS) return json;
  const inner = indent + '  ';
  const members = [...membersOf(json)].map(
    ([name, value]) => inner + (json[0] === '{' ? JSON.stringify(name) + ': ' : '') + indented(value, inner),
  );
  return `${json[0]}\n${members.join(',\n')}\n${indent}${json.at(-1)}`;
}

const failed = failure => h('p', {class: 'badtext'}, t('failed', {why: failure.message}));
const command = (...words) => h('div', {class: 'command'}, h('code', {}, commandLine('schema', words)));

/** @param chosen the older versions that the user has selected, by subject */
function card({subject, compatibility, versions}, chosen) {
  const shown = h('div', {class: 'stack'}, t('loading'));
  const options = versions.map((version, i) =>
    h('option', {value: version, selected: version === chosen.get(subject)}, i ? version : t('sc_latest', {version})),
  );
  const select = h('select', {onchange: () => load()}, options);
  const load = inTurn(async () => {
    chosen.set(subject, select.selectedIndex > 0 && Number(select.value));
    try {
      const {version, id, format, references, schema} = await get('schema', {subject, version: select.value});
      fill(
        shown,
        h(
          'p',
          {class: 'soft'},
          t('sc_facts', {id: String(id), format: FORMATS[format] ?? format, level: compatibility}),
        ),
        references.map(reference => h('p', {class: 'soft'}, t('sc_reference', reference))),
        h('pre', {class: 'value', tabindex: 0}, jsonOf(schema) ? indented(jsonOf(schema)) : schema),
        command('show', withName(subject, '--version', version)),
      );
    } catch (failure) {
      fill(shown, failed(failure));
    }
  });
  load();
  const head = h('div', {class: 'head'}, h('h2', {}, subject), h('label', {}, t('sc_version'), ' ', select));
  return h('section', {class: 'card schema'}, head, shown);
}

export function schemasOf(body, topic) {
  const chosen = new Map();
  let drawn = '';
  let loadedAt = 0;
  body.append(h('section', {class: 'card'}, t('loading')));
  const load = inTurn(async () => {
    loadedAt = Date.now();
    try {
      const {subjects, truncated} = await get('topic/schemas', {topic});
      // Drawing only changes keeps the scroll position in a long schema.
      if (drawn === JSON.stringify(subjects)) return;
      drawn = JSON.stringify(subjects);
      fill(
        body,
        subjects.length > 0
          ? subjects.map(subject => card(subject, chosen))
          : h('section', {class: 'card'}, h('p', {}, t('sc_none')), command('register', withName(topic), 'FILE')),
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
