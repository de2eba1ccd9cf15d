// The dialog that writes a copy of each search result to a topic, one at a time, which preserves the order of each key.

import {h} from '../dom.js';
import {count} from '../figures.js';
import {actionDialog, commandLine} from '../dialog.js';
import {expectTopic} from '../net.js';
import {t, tn} from '../words.js';
import {inLogOrder} from './record-export.js';
import {noticeTexts} from './record-placement.js';
import {idempotentWriter} from './record-write.js';

export const MAX_RESENT = 1000;

/**
 * @param complete whether `records` are all results
 * @param command returns the command line that prints all results, with or without uncommitted records
 * @param sent called with the target topic and a message, also after a failure or if the dialog is closed early
 */
export function resendAllDialog({topic, topicId, records, complete, command, sent}) {
  const committed = inLogOrder(records).filter(record => record.readCommitted === 'yes');
  const target = h('input', {name: 'topic', required: true, autocomplete: 'off', spellcheck: 'false'});
  const status = h('p', {class: 'soft', role: 'status'});
  const warning = (shown, words) => shown && h('p', {class: 'warntext'}, words);
  const write = idempotentWriter();
  /** After a failure, submitting again continues with this record. */
  let next = 0;
  /** The first notice about the partition of a key, and the number of records that had one. */
  let notice = '';
  let noticed = 0;

  function load() {
    if (records.length > MAX_RESENT) throw new Error(t('rec_resendmany', {n: count(MAX_RESENT)}));
    return [
      h('p', {}, tn('rec_resendcount', committed.length)),
      warning(committed.length < records.length, t('rec_resendskipped', {n: count(records.length - committed.length)})),
      warning(!complete, t('rec_resendpartial')),
    ];
  }

  const {dialog} = actionDialog({
    title: t('rec_resendall'),
    fields: [h('label', {class: 'field'}, t('rec_target'), target), status],
    preview: {values: () => ({}), load},
    command: data => `${command(false)} | ${commandLine('produce', data.get('topic') || 'TOPIC', '--input', 'json')}`,
    async submit(data) {
      const to = data.get('topic');
      // Within its topic a record keeps its partition, so a search for each key would only delay the copies.
      const copy = {
        ...expectTopic(topic, topicId),
        topic: to,
        source: topic,
        keySearch: to === topic ? 'never' : 'auto',
      };
      const tell = isUncertain => {
        target.readOnly = true;
        status.textContent = [
          t('rec_resentall', {n: count(next), all: count(committed.length), topic: to}),
          isUncertain ? t('rec_resentmaybe') : '',
          notice && t('place_noticed', {n: count(noticed), notice}),
        ]
          .filter(Boolean)
          .join(' ');
      };
      try {
        while (next < committed.length && dialog.open) {
          const {partition: sourcePartition, offset: sourceOffset} = committed[next];
          const texts = noticeTexts(await write('record/resend', {...copy, sourcePartition, sourceOffset}));
          if (texts.length > 0) noticed++;
          notice ||= texts.join(' ');
          next++;
          tell(false);
        }
      } catch (failure) {
        if (failure.isUncertain) tell(true);
        throw failure;
      } finally {
        if (target.readOnly) {
          dialog.querySelector('button.main').textContent = t('rec_resendrest');
          sent(to, status.textContent);
        }
      }
    },
  });
}
