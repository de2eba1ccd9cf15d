// The dialog that checks a schema, explains why it is incompatible, and registers it.

import {h, fill} from '../dom.js';
import {actionDialog, withName} from '../dialog.js';
import {drafts} from '../drafts.js';
import {post} from '../net.js';
import {t, addWords} from '../words.js';
import {changesOf, schemaText} from './schema-changes.js';

addWords({
  en: {
    sc_register: 'Register',
    sc_registertitle: 'Register a version of {subject}',
    sc_format: 'Format',
    sc_text: 'Schema',
    sc_file: 'Or choose a file',
    sc_check: 'Check',
    sc_valid: 'The schema is valid.',
    sc_compatible: 'The schema is compatible ({level}).',
    sc_existing: 'The subject already has this schema as version {version}.',
    sc_incompatible: 'The schema is incompatible ({level}).',
    sc_notregistered: 'Nothing was registered.',
    sc_BACKWARD: 'A new version must read the records of earlier ones. Give each new field a default.',
    sc_FORWARD: 'Earlier versions must read the records of a new one. Remove only fields that have a default.',
    sc_FULL: 'Earlier and new versions must read each other’s records. Add or remove only fields with a default.',
    sc_registered: 'Registered version {version} of {subject} with ID {id}.',
  },
  ko: {
    sc_register: '등록',
    sc_registertitle: '{subject} 버전 등록',
    sc_format: '형식',
    sc_text: '스키마',
    sc_file: '또는 파일 선택',
    sc_check: '검사',
    sc_valid: '유효한 스키마입니다.',
    sc_compatible: '호환되는 스키마입니다({level}).',
    sc_existing: '이 스키마는 이미 등록되어 있습니다: 버전 {version}.',
    sc_incompatible: '호환되지 않는 스키마입니다({level}).',
    sc_notregistered: '등록하지 않았습니다.',
    sc_BACKWARD: '새 버전은 이전 버전의 레코드를 읽을 수 있어야 합니다. 새 필드에는 기본값을 지정하세요.',
    sc_FORWARD: '이전 버전이 새 버전의 레코드를 읽을 수 있어야 합니다. 기본값이 있는 필드만 제거하세요.',
    sc_FULL: '이전 버전과 새 버전이 서로의 레코드를 읽을 수 있어야 합니다. 기본값이 있는 필드만 추가하거나 제거하세요.',
    sc_registered: '{subject} 서브젝트에 등록했습니다: 버전 {version}, ID {id}.',
  },
});

export const FORMATS = {AVRO: 'Avro', PROTOBUF: 'Protobuf', JSON: 'JSON Schema'};
const FILES = {AVRO: 'schema.avsc', PROTOBUF: 'schema.proto', JSON: 'schema.json'};

/**
 * @param latest the subject's latest version, if it has one
 * @param done called with a message after the registration
 */
export function registerDialog(subject, latest, done) {
  const draft = drafts.get('schema ' + subject) ?? {
    format: latest?.format ?? 'AVRO',
    schema: schemaText(latest?.schema ?? ''),
  };
  const format = h(
    'select',
    {name: 'format'},
    Object.entries(FORMATS).map(([value, name]) => h('option', {value, selected: value === draft.format}, name)),
  );
  const text = h('textarea', {class: 'schema-text', rows: 12, required: true, spellcheck: 'false'});
  text.value = draft.schema;
  const verdict = h('div', {class: 'stack schema', role: 'status'});
  const values = () => ({subject, format: format.value, schema: text.value});

  function edited() {
    drafts.set('schema ' + subject, values());
    fill(verdict);
  }

  async function chosen({target}) {
    const [file] = target.files;
    if (!file) return;
    text.value = await file.text();
    if (/\.proto$/i.test(file.name)) format.value = 'PROTOBUF';
    else format.value = /\.avsc$/i.test(file.name) || /"type"\s*:\s*"record"/.test(text.value) ? 'AVRO' : 'JSON';
    edited();
    refresh();
  }

  /** Shows the verdict, and returns whether the schema can be registered. */
  async function check() {
    const checked = values();
    const {compatibility: level, problems, existing} = await post('schema/check', checked);
    if (checked.schema !== text.value) return false;
    const rule = level.replace('_TRANSITIVE', '');
    const good = existing ? t('sc_existing', {version: existing}) : t(latest ? 'sc_compatible' : 'sc_valid', {level});
    fill(
      verdict,
      problems.length === 0
        ? h('p', {class: 'goodtext'}, good)
        : [
            h('p', {class: 'badtext'}, t('sc_incompatible', {level})),
            h(
              'ul',
              {},
              problems.map(problem => h('li', {}, problem)),
            ),
            latest && rule !== 'NONE' && format.value === 'AVRO' && h('p', {class: 'soft'}, t('sc_' + rule)),
          ],
      latest && !existing && changesOf(latest.schema, checked.schema),
    );
    return problems.length === 0;
  }

  const tryCheck = () => check().catch(failure => fill(verdict, h('p', {class: 'badtext'}, failure.message)));
  format.addEventListener('input', edited);
  text.addEventListener('input', edited);
  const {refresh} = actionDialog({
    title: t('sc_registertitle', {subject}),
    button: t('sc_register'),
    fields: [
      h('label', {class: 'field'}, t('sc_format'), format),
      h('label', {class: 'field'}, t('sc_text'), text),
      h('label', {class: 'field'}, t('sc_file'), h('input', {type: 'file', onchange: chosen})),
      h('div', {class: 'row'}, h('button', {type: 'button', onclick: tryCheck}, t('sc_check'))),
      verdict,
    ],
    command: () => [
      'schema',
      'register',
      (latest?.format === format.value ? latest.references : []).map(it => [
        '--reference',
        `${it.name}=${it.subject}@${it.version}`,
      ]),
      withName(subject),
      FILES[format.value],
    ],
    async submit() {
      if (!(await check())) throw new Error(t('sc_notregistered'));
      const {version, id, created} = await post('schema/register', values());
      drafts.delete('schema ' + subject);
      done(t(created ? 'sc_registered' : 'sc_existing', {subject, version, id: String(id)}));
    },
  });
}
