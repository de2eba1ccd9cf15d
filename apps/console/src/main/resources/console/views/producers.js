// The Producers tab of a topic: the clients that write to it.

import {h, renew, moment} from '../dom.js';
import {bytes, count} from '../figures.js';
import {commandLine} from '../dialog.js';
import {get, inTurn} from '../net.js';
import {t, addWords} from '../words.js';
import {listTable} from './listing.js';

addWords({
  en: {
    producers: 'Producers',
    pr_client: 'Client ID',
    pr_address: 'Address',
    pr_records: 'Records',
    pr_rate: 'Records/s',
    pr_bytes: 'Bytes/s',
    pr_last: 'Last write',
    pr_rejected: 'Rejected batches',
    pr_console: '(console)',
    pr_none: 'No client has written to this topic since the brokers started.',
    pr_missing: 'These brokers did not report their producers: {brokers}.',
    pr_truncated: 'Only the busiest producers are shown.',
  },
  ko: {
    producers: '프로듀서',
    pr_client: '클라이언트 ID',
    pr_address: '주소',
    pr_records: '레코드',
    pr_rate: '초당 레코드',
    pr_bytes: '초당 바이트',
    pr_last: '마지막 쓰기',
    pr_rejected: '거부된 배치',
    pr_console: '(콘솔)',
    pr_none: '브로커가 시작된 뒤 이 토픽에 쓴 클라이언트가 없습니다.',
    pr_missing: '다음 브로커가 프로듀서를 보고하지 않았습니다: {brokers}.',
    pr_truncated: '쓰기량이 많은 프로듀서만 표시합니다.',
  },
});

const REFRESH_MS = 2000;

function row(producer) {
  const client = producer.host
    ? [producer.clientId || '–', producer.principal.replace(/^User:/, ''), producer.host]
    : [t('pr_console'), '–', '–'];
  return [
    ...client,
    count(producer.records),
    producer.recordsPerSecond.toFixed(1),
    bytes(producer.bytesPerSecond),
    moment(producer.lastWriteMs).slice(0, 19),
    producer.rejected ? h('span', {class: 'badtext'}, count(producer.rejected) + ' ' + producer.error) : '',
  ];
}

export function producersOf(body, topic) {
  const list = h('section', {class: 'card'}, t('loading'));
  body.append(
    list,
    h(
      'div',
      {class: 'command'},
      h('span', {class: 'soft'}, t('equivalent')),
      h('code', {}, commandLine('topic', 'producers', topic)),
    ),
  );
  const heads = [
    [t('pr_client')],
    [t('user')],
    [t('pr_address')],
    [t('pr_records'), 'num'],
    [t('pr_rate'), 'num'],
    [t('pr_bytes'), 'num'],
    [t('pr_last')],
    [t('pr_rejected')],
  ];
  let loadedAt = 0;
  const load = inTurn(async () => {
    loadedAt = Date.now();
    try {
      const {producers, missingBrokers, truncated} = await get('topic/producers', {topic});
      renew(
        list,
        producers.length > 0
          ? listTable(heads, producers.map(row))
          : missingBrokers.length === 0 && h('p', {class: 'empty'}, t('pr_none')),
        truncated && h('p', {class: 'soft'}, t('pr_truncated')),
        missingBrokers.length > 0 && h('p', {class: 'warntext'}, t('pr_missing', {brokers: missingBrokers.join(', ')})),
      );
    } catch (failure) {
      renew(list, h('p', {class: 'badtext'}, t('failed', {why: failure.message})));
    }
  });
  return {
    async beat() {
      if (Date.now() - loadedAt > REFRESH_MS) await load();
    },
  };
}
