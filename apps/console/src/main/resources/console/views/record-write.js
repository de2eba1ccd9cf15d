// What the forms that write records share: a write that is repeated is stored once, and broken JSON needs a confirmation.

import {h} from '../dom.js';
import {get, post} from '../net.js';
import {t, addWords} from '../words.js';
import {jsonErrorOf} from './json.js';

addWords({
  en: {
    write_again:
      'The write may have taken effect. If you send it again unchanged from this form, it is not written twice.',
    write_broken: '{part}: nothing was written, because the text is not valid JSON. {why}',
    write_anyway: 'Write it although it is not valid JSON',
    write_raw: 'Write it as it is, without the schema of {subjects}',
  },
  ko: {
    write_again:
      '레코드가 기록되었을 수 있습니다. 이 양식에서 내용을 바꾸지 않고 다시 보내면 중복으로 기록되지 않습니다.',
    write_broken: '{part}: 올바른 JSON이 아니어서 기록하지 않았습니다. {why}',
    write_anyway: '올바른 JSON이 아니어도 기록',
    write_raw: '{subjects} 스키마를 적용하지 않고 그대로 기록',
  },
});

const MAX_SEQUENCE = 32_766;

/**
 * Returns the `post` of one form, which writes as an idempotent producer; see WriteId in the broker. A write that has
 * failed keeps its sequence number for as long as it is repeated unchanged. Calls must not overlap.
 */
export function idempotentWriter() {
  let producer = null;
  let sequence = 0;
  let unconfirmed = null;
  return async (path, values) => {
    const request = JSON.stringify([path, values]);
    if (request !== unconfirmed) {
      if (producer === null || sequence === MAX_SEQUENCE) {
        producer = await newProducer(values.topic);
        sequence = 0;
      } else sequence++;
      unconfirmed = request;
    }
    try {
      const written = await post(path, {...values, producer, sequence});
      unconfirmed = null;
      return written;
    } catch (failure) {
      if (failure.isUncertain)
        failure.message = `${failure.status ? failure.message.replace(/\.$/, '') : t('noresponse')}. ${t('write_again')}`;
      throw failure;
    }
  };
}

async function newProducer(topic) {
  try {
    return (await post('messages/producer', {topic})).producer;
  } catch (failure) {
    // Whatever has become of this request, no record has been written.
    throw failure.isUncertain ? new Error(t('noresponse'), {cause: failure}) : failure;
  }
}

/** Returns the choice to write without a topic's schemas. `offer(topic)` shows it if that topic has any. */
export function rawChoice() {
  const box = h('input', {type: 'checkbox'});
  const text = h('span');
  const element = h('label', {hidden: true}, box, text);
  let wanted = '';
  return {
    element,
    isChosen: () => !element.hidden && box.checked,
    async offer(topic) {
      wanted = topic;
      const {subjects} = await get('topic/schemas', {topic}).catch(() => ({subjects: []}));
      if (wanted !== topic) return;
      const own = subjects.map(it => it.subject).filter(it => it === topic + '-key' || it === topic + '-value');
      element.hidden = own.length === 0;
      text.textContent = t('write_raw', {subjects: own.join(', ')});
    },
  };
}

/** Returns a check for a text area. `verify()` throws if its text is not JSON, until the user confirms that in `element`. */
export function jsonCheck(area, part) {
  const box = h('input', {type: 'checkbox'});
  const element = h('p', {hidden: true}, h('label', {}, box, t('write_anyway')));
  area.addEventListener('input', () => {
    box.checked = false;
    element.hidden = true;
  });
  return {
    element,
    verify() {
      const why = jsonErrorOf(area.value);
      if (!why || box.checked) return;
      element.hidden = false;
      throw new Error(t('write_broken', {part: t(part), why}));
    },
  };
}
