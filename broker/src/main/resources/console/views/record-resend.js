// The dialog that writes a copy of a record to a topic. The broker copies the bytes; they do not pass through the browser.

import {h, fill} from '../dom.js';
import {actionDialog, commandLine} from '../dialog.js';
import {get, inTurn, post} from '../net.js';
import {t} from '../words.js';

/** @param done called with the topic, partition and offset of the new record */
export function resendDialog({topic, partition, offset}, done) {
  const names = h('datalist', {id: 'resend-topics'});
  const suggest = inTurn(async () => {
    try {
      const {topics} = await get('topics', {filter: target.value === topic ? '' : target.value});
      fill(
        names,
        topics.map(({name}) => h('option', {value: name})),
      );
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
        {class: 'row'},
        h('label', {class: 'field grow'}, t('rec_target'), target, names),
        h(
          'label',
          {class: 'field'},
          t('partition'),
          h('input', {name: 'partition', type: 'number', min: 0, placeholder: t('anypartition')}),
        ),
      ),
    ],
    command: data =>
      commandLine('consume', topic, '--partition', partition, '--offset', offset, '-n', 1, '-o', 'json') +
      ' | ' +
      commandLine(
        'produce',
        data.get('topic'),
        '--input',
        'json',
        data.get('partition') ? ['--partition', data.get('partition')] : null,
      ),
    async submit(data) {
      const written = await post('record/resend', {
        topic: data.get('topic'),
        partition: data.get('partition'),
        source: topic,
        sourcePartition: partition,
        sourceOffset: offset,
      });
      done({topic: data.get('topic'), ...written});
    },
  });
  target.select();
  suggest();
}
