// The form for producing one record to a topic, shown if that is permitted.

import {h, fill} from '../dom.js';
import {commandLine} from '../dialog.js';
import {advanceOnEnter, drafts} from '../drafts.js';
import {t} from '../words.js';
import {startsLikeJson} from './json.js';
import {noticesOf, writtenText} from './record-placement.js';
import {idempotentWriter, jsonCheck, rawChoice} from './record-write.js';

const ALL = 'all';

const EMPTY = {open: false, partition: '', key: '', value: '', tombstone: false, headers: []};

/** @param done called after a record has been written */
export function writer(topic, done) {
  const name = 'record ' + topic;
  const draft = drafts.get(name) ?? EMPTY;

  const said = h('p', {role: 'status'});
  const code = h('code');
  const into = h(
    'select',
    {'aria-label': t('partition')},
    draft.partition ? h('option', {value: draft.partition}, draft.partition) : null,
  );
  const key = h('input', {name: 'key', value: draft.key, autocomplete: 'off'});
  const value = h('textarea', {name: 'value', rows: 3}, draft.value);
  const tombstone = h('input', {type: 'checkbox', checked: draft.tombstone});
  const headers = h('div', {class: 'stack'}, draft.headers.map(headerRow));
  const json = jsonCheck(value, 'value');
  const raw = rawChoice();
  const write = idempotentWriter();
  const form = h(
    'form',
    {class: 'stack record-writer', oninput: edited, onkeydown: advanceOnEnter, onsubmit: submit},
    h(
      'div',
      {class: 'row'},
      h('label', {class: 'field'}, t('partition'), into),
      h('label', {class: 'field wide-field'}, t('key'), key),
      h('label', {}, tombstone, t('rec_tombstone')),
    ),
    h('label', {class: 'field'}, t('value'), value),
    raw.element,
    headers,
    h(
      'div',
      {class: 'row'},
      h('button', {class: 'main'}, t('write')),
      h('button', {type: 'button', onclick: addHeader}, t('rec_addheader')),
    ),
    said,
    json.element,
    h('div', {class: 'command'}, h('span', {class: 'soft'}, t('equivalent')), code),
  );
  const element = h(
    'details',
    {hidden: true, open: draft.open, ontoggle: () => element.open && raw.offer(topic)},
    h('summary', {}, t('writeone')),
    form,
  );

  function headerRow([header, text]) {
    const row = h(
      'div',
      {class: 'row'},
      h(
        'label',
        {class: 'field wide-field'},
        t('rec_headername'),
        h('input', {value: header, required: true, pattern: '[^=]+', autocomplete: 'off'}),
      ),
      h('label', {class: 'field wide-field'}, t('rec_headervalue'), h('input', {value: text, autocomplete: 'off'})),
      h(
        'button',
        {
          type: 'button',
          class: 'plain',
          'aria-label': t('rec_removeheader'),
          title: t('rec_removeheader'),
          onclick: () => {
            row.remove();
            edited();
          },
        },
        '✕',
      ),
    );
    return row;
  }

  function addHeader() {
    headers.append(headerRow(['', '']));
    headers.lastElementChild.querySelector('input').focus();
  }

  function typed() {
    return {
      topic,
      open: element.open,
      partition: into.value,
      key: key.value,
      value: value.value,
      tombstone: tombstone.checked,
      headers: [...headers.children].map(row => [...row.querySelectorAll('input')].map(input => input.value)),
    };
  }

  function edited() {
    drafts.set(name, typed());
    refresh();
  }

  function refresh() {
    const record = typed();
    const option = (flag, text) => (text.startsWith('-') ? `${flag}=${text}` : [flag, text]);
    value.disabled = record.tombstone;
    code.textContent = commandLine(
      'produce',
      topic,
      record.partition === ALL ? '--all-partitions' : record.partition ? ['--partition', record.partition] : null,
      record.key ? option('--key', record.key) : null,
      record.headers.map(header => option('-H', header.join('='))),
      raw.isChosen() && '--raw',
      record.tombstone ? '--tombstone' : option('-m', record.value),
    );
  }

  async function submit(event) {
    event.preventDefault();
    const record = typed();
    const values = {topic, partition: record.partition, key: record.key};
    if (!record.tombstone) values.value = record.value;
    if (raw.isChosen()) values.raw = true;
    record.headers.forEach(([header, text], i) =>
      Object.assign(values, {[`header.${i}.key`]: header, [`header.${i}.value`]: text}),
    );
    try {
      if (startsLikeJson(values.value ?? '')) json.verify();
      const written = await write('messages', values);
      drafts.delete(name);
      said.className = 'goodtext';
      fill(said, writtenText(written), noticesOf(written));
      done();
    } catch (failure) {
      said.className = 'badtext';
      said.textContent = failure.message;
    }
  }

  refresh();
  return {
    element,
    writable(may) {
      element.hidden = !may;
    },
    partitions(n) {
      const chosen = into.value;
      fill(
        into,
        h('option', {value: ''}, t('anypartition')),
        h('option', {value: ALL, selected: chosen === ALL}, t('place_all')),
        Array.from({length: n}, (_, i) => h('option', {value: i, selected: String(i) === chosen}, String(i))),
      );
    },
  };
}
