// Names the quotas that are delaying clients.

import {h} from '../dom.js';
import {bytes} from '../figures.js';
import {t, addWords} from '../words.js';

addWords({
  en: {th_slowed: 'Slowed by a quota of {client}: {quota} is {limit} on each broker.'},
  ko: {th_slowed: '할당량 때문에 느려지고 있습니다({client}): 브로커마다 {quota} {limit}.'},
});

/** @param {{client: string, quota: string, limit: number}[]} quotas */
export const throttledNotes = quotas =>
  quotas.map(({client, quota, limit}) =>
    h(
      'p',
      {class: 'warntext'},
      t('th_slowed', {client, quota, limit: quota.endsWith('_byte_rate') ? bytes(limit) + '/s' : limit}),
    ),
  );
