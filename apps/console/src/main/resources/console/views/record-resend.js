// The dialog that writes a copy of a record to a topic. Only a key or value that the user changes passes through the
// browser; the broker copies all other bytes, and encodes a change with the record's schema.

import {h, fill} from '../dom.js';
import {actionDialog, commandLine, shellWord} from '../dialog.js';
import {advanceOnEnter} from '../drafts.js';
import {expectTopic, get, inTurn} from '../net.js';
import {printableLines} from '../printable.js';
import {t, addWords} from '../words.js';
import {bytesOf, contentOf} from './content.js';
import {hasMembers, jsonOf, membersOf} from './json.js';
import {recordLoader} from './record-io.js';
import {idempotentWriter, jsonCheck, rawChoice} from './record-write.js';

addWords({
  en: {
    resend_schema: '{part} (encoded with schema {id})',
    resend_escaped: 'This text contains control characters:',
    resend_fixed: '{part}: copied unchanged, because it is binary, not decoded, or too large to edit here.',
    resend_mixed: '{part}: copied unchanged, because editing would change its mixed line ends.',
  },
  ko: {
    resend_schema: '{part} (스키마 {id} 적용)',
    resend_escaped: '이 텍스트에는 제어 문자가 있습니다:',
    resend_fixed: '{part}: 바이너리이거나 디코딩되지 않았거나 너무 커서 편집할 수 없으므로 그대로 복사합니다.',
    resend_mixed: '{part}: 여러 종류의 줄바꿈이 섞여 있어 편집하면 바뀌므로 그대로 복사합니다.',
  },
});

const MAX_EDITED_BYTES = 64 << 10;

function indented(json, margin = '\n') {
  if (!hasMembers(json)) return json;
  const inner = margin + '  ';
  const members = [...membersOf(json)].map(
    ([name, member]) => inner + (json[0] === '{' ? JSON.stringify(name) + ': ' : '') + indented(member, inner),
  );
  return json[0] + members.join(',') + margin + json.at(-1);
}

/** Returns the field for the key or the value. `changed()` returns its text if the user has changed it. */
function editor(record, part) {
  const id = record[part + 'Schema'];
  const field = id === undefined ? part : part + 'Decoded';
  const {text, schema} = record[field + 'Size'] <= MAX_EDITED_BYTES ? contentOf(bytesOf(record[field] ?? '')) : {};
  const fixed = why => ({element: h('p', {class: 'soft'}, t(why, {part: t(part)})), changed: () => undefined});
  if (text === undefined || schema !== undefined) return fixed('resend_fixed');
  // A text area has only line feeds, so an edited text gets its line ends back. In JSON, they have no meaning.
  const lineEnds = [...new Set(text.match(/\r\n?|\n/g))];
  if (lineEnds.length > 1 && !jsonOf(text)) return fixed('resend_mixed');
  const json = id !== undefined && jsonOf(text);
  const shown = json ? indented(json) : text;
  const rows = Math.min(12, Math.max(part === 'key' ? 1 : 3, shown.split('\n').length));
  const area = h('textarea', {rows, spellcheck: 'false'}, shown);
  const original = area.value;
  const edited = () => area.value.replaceAll('\n', lineEnds[0] ?? '\n');
  const check = jsonCheck(area, part);
  const title = id === undefined ? t(part) : t('resend_schema', {part: t(part), id});
  // A text area cannot show control characters, so a copy with escapes follows it.
  const escaped = h('div');
  area.oninput = () => {
    fill(escaped, h('small', {class: 'soft'}, t('resend_escaped')), h('pre', {class: 'value'}, area.value));
    escaped.hidden = printableLines(area.value) === area.value;
  };
  area.oninput();
  return {
    part,
    element: [h('label', {class: 'field'}, h('span', {}, title), area), escaped, check.element],
    changed: () => (area.value === original ? undefined : edited()),
    // The broker checks a text that has a schema.
    verify: () => id === undefined && jsonOf(text) && check.verify(),
    jq: () =>
      `${json ? '--argjson' : '--arg'} v ${shellWord(json ? area.value.replace(/\n */g, '') : edited())} '.${field} = $v'`,
  };
}

/** @param done called with the topic, partition and offset of the new record */
export function resendDialog({topic, topicId, partition, offset}, done) {
  const write = idempotentWriter();
  let editors = [];
  const changes = () => editors.filter(it => it.changed() !== undefined);
  const content = h('div', {class: 'stack'});
  const names = h('datalist', {id: 'resend-topics'});
  const raw = rawChoice();
  const suggest = inTurn(async () => {
    try {
      const {topics} = await get('topics', {filter: target.value === topic ? '' : target.value});
      fill(
        names,
        topics.map(({name}) => h('option', {value: name})),
      );
      await raw.offer(topics.some(({name}) => name === target.value) ? target.value : topic);
    } catch {
      /* the name can be entered without suggestions */
    }
  });
  const target = h('input', {
    name: 'topic',
    value: topic,
    required: true,
    list: names.id,
    autocomplete: 'off',
    spellcheck: 'false',
    oninput: suggest,
  });
  actionDialog({
    title: t('rec_resend'),
    fields: [
      h('p', {}, t('rec_resendhint', {name: `${topic}-${partition}`, offset})),
      h(
        'div',
        {class: 'row', onkeydown: advanceOnEnter},
        h('label', {class: 'field grow'}, t('rec_target'), target, names),
        h(
          'label',
          {class: 'field'},
          t('partition'),
          h('input', {name: 'partition', type: 'number', min: 0, placeholder: t('anypartition')}),
        ),
      ),
      content,
      raw.element,
    ],
    command: data =>
      commandLine(
        'consume',
        topic,
        '--partition',
        partition,
        '--offset',
        offset,
        '-n',
        1,
        '--uncommitted',
        '-o',
        'json',
      ) +
      changes()
        .map(it => ' | jq ' + it.jq())
        .join('') +
      ' | ' +
      commandLine(
        'produce',
        data.get('topic'),
        '--input',
        'json',
        data.get('partition') ? ['--partition', data.get('partition')] : null,
        changes().some(it => it.part === 'key') && '--no-keep-partitions',
        raw.isChosen() && '--raw',
      ),
    async submit(data) {
      changes().forEach(it => it.verify());
      const written = await write('record/resend', {
        ...expectTopic(topic, topicId),
        topic: data.get('topic'),
        partition: data.get('partition'),
        source: topic,
        sourcePartition: partition,
        sourceOffset: offset,
        ...(raw.isChosen() && {raw: true}),
        ...Object.fromEntries(changes().map(it => [it.part, it.changed()])),
      });
      done({topic: data.get('topic'), ...written});
    },
  });
  target.select();
  suggest();
  recordLoader(
    {topic, topicId, partition, offset},
    text => fill(content, text),
    () => content.isConnected,
  )
    .piece(0)
    .then(
      record => {
        editors = ['key', 'value'].map(part => editor(record, part));
        fill(
          content,
          editors.map(it => it.element),
        );
      },
      failure => fill(content, h('p', {class: 'badtext'}, failure.message)),
    );
}
