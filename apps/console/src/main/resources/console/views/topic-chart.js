// The Charts tab of a topic: its write rate, according to the timestamps of its records.

import {h, fill} from '../dom.js';
import {count} from '../figures.js';
import {get, inTurn} from '../net.js';
import {t, addWords} from '../words.js';
import {listState} from './listing.js';
import {plot} from './plot.js';

addWords({
  en: {
    tc_note:
      'The rate is calculated from offsets and record timestamps. Records that retention has deleted are not counted.',
    tc_partial: 'Part of this range is missing because a partition leader did not respond in time.',
  },
  ko: {
    tc_note: '오프셋과 레코드 타임스탬프로 계산한 값입니다. 보존 기간이 지나 삭제된 레코드는 포함하지 않습니다.',
    tc_partial: '파티션 리더가 제때 응답하지 않아 이 기간의 일부를 표시하지 못했습니다.',
  },
});

const REFRESH_MS = 15_000;
const UNITS = {min: 60_000, h: 3600_000, d: 24 * 3600_000};
const RANGES = [
  [5, 'min'],
  [1, 'h'],
  [24, 'h'],
  [7, 'd'],
];
const CHART = {
  key: 'c_records',
  lines: [['records', 'sum']],
  format: n => t('persecond', {n: n < 10 ? Number(n.toPrecision(2)) : count(n)}),
};

export function chartOf(body, topic, values) {
  const listing = listState(`topics/${encodeURIComponent(topic)}/charts`, values, () => load());
  let loadedAt = 0;
  let selected = null;
  const chart = plot(CHART, time => {
    selected = time;
    chart.mark(time, true);
  });
  const holder = h('div', {}, t('loading'));
  const problem = h('p', {class: 'warntext'});
  const buttons = RANGES.map(([n, unit]) =>
    h('button', {value: n * UNITS[unit], onclick: () => listing.set({range: n * UNITS[unit]})}, t(unit, {n})),
  );
  body.append(
    h('div', {class: 'ranges', role: 'group', 'aria-label': t('chart_range')}, buttons),
    problem,
    holder,
    h('p', {class: 'soft'}, t('tc_note')),
  );

  const load = inTurn(async () => {
    loadedAt = Date.now();
    const range = Number(buttons.find(({value}) => value === listing.values().range)?.value ?? UNITS.h);
    for (const button of buttons) button.setAttribute('aria-pressed', Number(button.value) === range);
    try {
      const {everyMs, intervals, samples} = await get('topic/rates', {topic, range});
      problem.textContent = samples.length < intervals ? t('tc_partial') : '';
      if (samples.length < 2) {
        fill(holder);
        return;
      }
      if (!chart.element.isConnected) fill(holder, chart.element);
      chart.draw(
        samples.reverse().map(({endMs, records}) => ({t: endMs, sum: {records: (records * 1000) / everyMs}})),
        everyMs,
      );
      chart.mark(selected, true);
    } catch (failure) {
      problem.textContent = t('failed', {why: failure.message});
    }
  });
  return {
    turn: listing.show,
    async beat() {
      if (Date.now() - loadedAt > REFRESH_MS) await load();
    },
  };
}
