// Throughput, disk usage and latency over a selectable range. Throughput is summed over the brokers; latency is that of the slowest broker.

import {h, arrange} from '../dom.js';
import {bytes, count} from '../figures.js';
import {get} from '../net.js';
import {t, tn, addWords} from '../words.js';
import {plot} from './plot.js';
import {sampleStore} from './samples.js';

addWords({
  en: {
    chart_range: 'Time range',
    chart_keys: 'Use the arrow keys to select a sample.',
    chart_missing_1:
      'No current metrics from broker {list}. It is offline, its console is disabled, or it has no history for this range.',
    chart_missing:
      'No current metrics from brokers {list}. They are offline, their console is disabled, or they have no history for this range.',
    chart_note:
      'Each sample covers {interval}. Latencies and disk usage are the highest of any broker; other values are summed over all brokers. The history of a broker begins at its startup.',
  },
  ko: {
    chart_range: '기간',
    chart_keys: '화살표 키로 샘플을 선택합니다.',
    chart_missing:
      '브로커 {list}의 최신 메트릭이 없습니다. 오프라인이거나, 콘솔이 비활성화되어 있거나, 이 기간의 기록이 없습니다.',
    chart_note:
      '샘플 간격은 {interval}입니다. 지연 시간과 디스크 사용률은 브로커 중 최댓값이고, 나머지는 모든 브로커의 합계입니다. 기록은 각 브로커가 시작된 시점부터 남습니다.',
  },
});

const EVERY_MS = 2000;
const UNITS = {min: 60_000, h: 3600_000, d: 24 * 3600_000};
const RANGES = {'5m': [5, 'min'], '15m': [15, 'min'], '1h': [1, 'h'], '6h': [6, 'h'], '24h': [24, 'h'], '7d': [7, 'd']};

const per = format => n => t('persecond', {n: format(n)});
const ms = n => t('ms', {n: n >= 100 ? Math.round(n) : n.toFixed(1)});
const CHARTS = [
  {key: 'c_records', lines: [['records', 'sum']], format: per(count), least: 2},
  {
    key: 'c_bytes',
    lines: [
      ['inBytes', 'sum', 'written_'],
      ['outBytes', 'sum', 'read_'],
    ],
    format: per(bytes),
    binary: true,
    least: 2,
  },
  {key: 'c_disk', lines: [['diskPercent', 'max']], format: n => Math.round(n) + '%', least: 100},
  {
    key: 'c_commit',
    lines: [
      ['commitP50', 'max', 'p50'],
      ['commitP99', 'max', 'p99'],
    ],
    format: ms,
  },
  {
    key: 'c_produce',
    lines: [
      ['produceP50', 'max', 'p50'],
      ['produceP99', 'max', 'p99'],
    ],
    format: ms,
  },
  {key: 'c_flush', lines: [['flushP99', 'max', 'p99']], format: ms},
  {key: 'c_requests', lines: [['requests', 'sum']], format: per(count), least: 2},
  {key: 'c_connections', lines: [['connections', 'sum']], format: count, least: 2},
  {key: 'c_heap', lines: [['heapMb', 'sum']], format: n => bytes(n * 1048576), binary: true},
];

const rangeOf = values => (Object.hasOwn(RANGES, values.get('range')) ? values.get('range') : '15m');

/**
 * Returns live charts that share a selection.
 *
 * @param keys the charts to show; by default all
 * @param broker the only broker to include; by default all
 * @param namesOffline whether the note about missing metrics includes offline brokers
 */
export function chartGrid(state, {keys, broker, namesOffline = true, onInterval}) {
  const samples = sampleStore();
  const charts = CHARTS.filter(({key}) => keys?.includes(key) ?? true);
  const isIncluded = id => broker === undefined || id === broker;
  let range = '15m';
  let asked = 0;
  /** The time of the selected sample, which all charts mark, and the chart in which it was selected. */
  let selection = {time: null, chart: null};
  const missing = h('p', {class: 'warntext note'});
  const grid = h('div', {class: 'charts'});
  const waiting = h('p', {class: 'card empty'}, t('nonumbers'));
  const plots = charts.map(chart =>
    plot(chart, time => {
      if (time === null && selection.chart !== chart) return;
      selection = {time, chart};
      mark();
    }),
  );
  const mark = () => plots.forEach((each, i) => each.mark(selection.time, selection.chart === charts[i]));
  const resizes = new ResizeObserver(() => requestAnimationFrame(draw));
  resizes.observe(grid);

  function draw() {
    const [n, unit] = RANGES[range];
    const {everyMs, slots, nodes} = samples.select(n * UNITS[unit]);
    onInterval?.(everyMs);
    const absent = (state.pulse?.brokers ?? [])
      .filter(({id, live}) => isIncluded(id) && !nodes.includes(id) && (live ? slots.length > 1 : namesOffline))
      .map(({id}) => id);
    missing.textContent = absent.length ? tn('chart_missing', absent.length, {list: absent.join(', ')}) : '';
    if (slots.length < 2) return arrange(grid, absent.length ? [] : [waiting]);
    arrange(
      grid,
      plots.map(({element}) => element),
    );
    for (const each of plots) each.draw(slots, everyMs);
    mark();
  }

  return {
    missing,
    grid,
    async beat() {
      if (state.silent || Date.now() - asked < EVERY_MS - 200) return;
      asked = Date.now();
      try {
        samples.add((await get('numbers', {since: samples.since()})).nodes.filter(({node}) => isIncluded(node)));
        draw();
      } catch (failure) {
        missing.textContent = t('failed', {why: failure.message});
      }
    },
    show(name) {
      range = name;
      draw();
    },
    close: () => resizes.disconnect(),
  };
}

/** Like chartGrid, with buttons that keep the range in the URL below `path`. */
export function rangedCharts(state, path, values, options) {
  const charts = chartGrid(state, options);
  const buttons = Object.entries(RANGES).map(([name, [n, unit]]) =>
    h('button', {value: name, onclick: () => location.assign(`#/${path}?range=${name}`)}, t(unit, {n})),
  );
  function turn(to) {
    for (const button of buttons) button.setAttribute('aria-pressed', button.value === rangeOf(to.values));
    charts.show(rangeOf(to.values));
    return true;
  }
  turn({values});
  return {...charts, turn, ranges: h('div', {class: 'ranges', role: 'group', 'aria-label': t('chart_range')}, buttons)};
}

export function open(main, {values, state}) {
  const note = h('p', {class: 'soft'});
  const onInterval = ms => {
    const interval = ms < UNITS.min ? t('s', {n: ms / 1000}) : t('min', {n: ms / UNITS.min});
    note.textContent = t('chart_note', {interval});
  };
  const charts = rangedCharts(state, 'charts', values, {onInterval});
  const head = h('div', {class: 'head'}, h('h1', {}, t('charts')), h('span', {class: 'grow'}), charts.ranges);
  main.append(head, note, charts.missing, charts.grid);
  return charts;
}
