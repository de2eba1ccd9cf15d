// The reassignments view: the partitions that are moving between brokers, and the reasons.

import {h, renew, table} from '../dom.js';
import {bytes, count, isPartial, omissions} from '../figures.js';
import {get} from '../net.js';
import {t, tn, currentLanguage} from '../words.js';
import {brokerLink, rateOf} from './brokers.js';
import {findingList} from './health.js';

export function open(main) {
  const body = h('div', {class: 'card'}, t('loading'));
  const planned = h('section', {class: 'card', hidden: true});
  const carries = h('section', {class: 'card', hidden: true});
  const state = h('span', {class: 'soft'});
  const left = h('p', {class: 'card', hidden: true});
  main.append(
    h('div', {class: 'head'}, h('h1', {}, t('moves')), state),
    h('div', {class: 'stack'}, left, body, carries, planned),
  );
  let asked = 0;

  async function load() {
    asked = Date.now();
    const {moves, plan, planned: all, balance, remaining, carried, outlook, startsInMs, findings} = await get('moves');
    renew(state, balance ? t('balance_' + balance) : '');
    left.hidden = !remaining?.partitions;
    renew(left, left.hidden ? null : forecast(remaining));
    renew(
      planned,
      plan.length
        ? [
            h('h2', {}, t('planned')),
            startsInMs > 0 && h('p', {class: 'soft'}, t('startsin', {n: Math.ceil(startsInMs / 60_000)})),
            table(
              [[t('partition')], [t('moves')], [t('why')]],
              plan.map(m => [
                m.partition,
                t('movewhat', {from: m.from.replaceAll(',', ', '), to: m.to.replaceAll(',', ', ')}),
                reasons(m).join(' · '),
              ]),
            ),
            all > plan.length
              ? h('p', {class: 'soft'}, t('of', {from: 1, to: count(plan.length), total: count(all)}))
              : null,
          ]
        : null,
    );
    planned.hidden = !plan.length;
    renew(carries, [
      h('h2', {}, t('carried')),
      outlook.length > 0 && loadTable(outlook, carried),
      h('p', {class: 'soft'}, t('carriedhint')),
      findingList(findings),
    ]);
    carries.hidden = false;
    renew(
      body,
      moves.length
        ? table(
            [[t('partition')], [t('moves')], [t('progress')], [t('state')]],
            moves.map(m => {
              const stays = m.replicas.filter(id => !m.removing.includes(id) && !m.adding.includes(id));
              return [
                h('a', {href: '#/topics/' + encodeURIComponent(m.topic) + '/partitions'}, t('move', m)),
                t('movewhat', {from: [...stays, ...m.removing].join(', '), to: [...stays, ...m.adding].join(', ')}),
                progress(m),
                t('movestate', {inSync: m.inSync.join(', ')}),
              ];
            }),
          )
        : h('p', {class: 'empty'}, t(isPartial(all) ? 'novisiblemoves' : 'nomoves')),
      omissions(all),
    );
  }

  return {
    async beat(now, changed) {
      if (changed || Date.now() - asked > (now.pulse?.moving ? 1000 : 5000)) {
        try {
          await load();
        } catch (failure) {
          renew(body, h('p', {class: 'badtext'}, t('failed', {why: failure.message})));
        }
      }
    },
  };
}

function forecast(remaining) {
  const seconds = Math.ceil(remaining.timeMs / 1000);
  return [
    tn('left_partitions', remaining.partitions),
    remaining.bytes > 0 && t('left_bytes', {size: bytes(remaining.bytes)}),
    seconds >= 120 && t('left_minutes', {n: count(Math.round(seconds / 60))}),
    seconds < 120 && t('left_seconds', {n: seconds}),
  ]
    .filter(Boolean)
    .join(' · ');
}

function loadTable(outlook, carried) {
  const percent = n => (n === undefined ? '–' : n + '%');
  const change = (text, now, then) => [
    text(now),
    then !== undefined && text(then) !== text(now) && h('b', {}, ' → ' + text(then)),
  ];
  return table(
    [[t('broker_')], ...['br_data', 'disk', 'br_received', 'br_sent'].map(key => [t(key), 'num'])],
    outlook.map(b => [
      brokerLink(b),
      carried.filter(({id}) => id === b.id).map(load => bytes(load.bytes))[0] ?? '–',
      change(percent, b.diskPercent, b.plannedDiskPercent),
      change(rateOf, b.rates?.received, b.plannedRates?.received),
      change(rateOf, b.rates?.sent, b.plannedRates?.sent),
    ]),
  );
}

function reasons(m) {
  return currentLanguage() === 'ko' && m.reasonsKo.length ? m.reasonsKo : m.reasons;
}

function progress(m) {
  if (!m.adding.length) return '–';
  // The size is also 0 if it was not measured.
  if (!m.bytes) return t('unknown');
  const share = Math.floor((100 * m.copied) / m.bytes);
  return h(
    'div',
    {},
    h(
      'div',
      {class: 'bar', role: 'progressbar', 'aria-valuenow': share, 'aria-valuemin': 0, 'aria-valuemax': 100},
      h('i', {'width%': share}),
    ),
    h('small', {class: 'soft'}, `${bytes(m.copied)} / ${bytes(m.bytes)}`),
  );
}
