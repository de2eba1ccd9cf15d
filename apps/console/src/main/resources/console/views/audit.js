// The audit view: the newest changes in the audit logs of all brokers. It loads on request, because a search reads files.

import {h, fill, moment} from '../dom.js';
import {commandLine, option} from '../dialog.js';
import {searchDraft} from '../drafts.js';
import {get, inTurn} from '../net.js';
import {t, addWords} from '../words.js';
import {listState, listTable} from './listing.js';

addWords({
  en: {
    audit: 'Audit log',
    au_resource: 'Resource',
    au_until: 'Before',
    au_search: 'Search',
    au_broker: 'Broker',
    au_change: 'Change',
    au_none: 'No matching entries.',
    au_truncated: 'Older entries are not shown. Narrow the search.',
    au_missing: 'The entries of these brokers are missing, because they did not respond: {brokers}.',
  },
  ko: {
    audit: '감사 로그',
    au_resource: '리소스',
    au_until: '이 시각 이전',
    au_search: '검색',
    au_broker: '브로커',
    au_change: '변경 내용',
    au_none: '일치하는 항목이 없습니다.',
    au_truncated: '더 오래된 항목은 표시되지 않습니다. 검색 범위를 좁히세요.',
    au_missing: '다음 브로커는 응답하지 않아 항목이 빠져 있습니다: {brokers}.',
  },
});

export function open(main, {values}) {
  const body = h('div', {class: 'card'}, t('loading'));
  const [user, resource, until] = ['search', 'search', 'datetime-local'].map(type => h('input', {type}));
  const draft = searchDraft(() => wanted(), [user, resource, until]);
  const listing = listState('audit', values, search);
  /** Returns the filters in the form. The time is in milliseconds, so that a link means the same in every time zone. */
  const typed = () => ({
    user: user.value.trim(),
    resource: resource.value.trim(),
    until: until.value && String(Math.max(0, Date.parse(until.value))),
  });
  const wanted = () => Object.fromEntries(Object.keys(typed()).map(name => [name, listing.values()[name] ?? '']));

  function search() {
    const query = wanted();
    user.value = query.user;
    resource.value = query.resource;
    until.value = query.until && moment(Number(query.until)).slice(0, 16).replace(' ', 'T');
    load();
  }

  const load = inTurn(async () => {
    const query = wanted();
    try {
      const log = await get('audit', query);
      const options = Object.entries(query).map(([name, value]) => option('--' + name, value));
      fill(
        body,
        log.missingBrokers.length > 0 &&
          h('p', {class: 'warntext'}, t('au_missing', {brokers: log.missingBrokers.join(', ')})),
        log.entries.length
          ? listTable(
              [[t('time')], [t('client')], [t('au_change')], [t('au_broker'), 'num minor']],
              log.entries.toReversed().map(e => [moment(e.timeMs).slice(0, 19), e.client, e.change, String(e.broker)]),
            )
          : log.missingBrokers.length === 0 && h('p', {class: 'empty'}, t('au_none')),
        log.truncated && h('p', {class: 'soft'}, t('au_truncated')),
        h('p', {class: 'soft'}, h('code', {}, commandLine('audit', options))),
      );
    } catch (failure) {
      fill(body, h('p', {class: 'badtext'}, t('failed', {why: failure.message})));
    }
  });
  const onsubmit = event => {
    event.preventDefault();
    draft.sent();
    if (JSON.stringify(typed()) === JSON.stringify(wanted())) load();
    else listing.set(typed());
  };
  main.append(
    h('div', {class: 'head'}, h('h1', {}, t('audit'))),
    h(
      'form',
      {class: 'head', onsubmit},
      h('label', {}, t('user'), ' ', user),
      h('label', {}, t('au_resource'), ' ', resource),
      h('label', {}, t('au_until'), ' ', until),
      h('button', {}, t('au_search')),
    ),
    body,
  );
  search();
  draft.restore();
  return {beat() {}, turn: listing.turn};
}
