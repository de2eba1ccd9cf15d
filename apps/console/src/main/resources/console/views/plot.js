// One line chart. A sample can be selected with the pointer, by touch or with the keyboard.

import {h, svg, fill, clock, moment} from '../dom.js';
import {t} from '../words.js';

const H = 160;
const LEFT = 60;
const DAY_MS = 24 * 3600_000;
const STEPS = {ArrowLeft: -1, ArrowRight: 1, PageUp: -10, PageDown: 10, Home: -Infinity, End: Infinity};

const value = (slot, [name, how]) => slot[how][name] ?? 0;
const color = i => (i === 0 ? 'a' : 'b');

/** Returns the top of an axis, such that it and its half are round numbers in the unit in which they are shown. */
function nice(most, {binary, least = 0}) {
  const top = Math.max(most, least) || 1;
  const prefix = binary ? 1024 ** Math.floor(Math.log(top * 1.25) / Math.log(1024)) : 1;
  const unit = prefix * 10 ** Math.floor(Math.log10(top / prefix));
  return unit * ([1, 2, 4, 6, 8].find(k => unit * k >= top) ?? 10);
}

/**
 * @param chart the title key, the lines as [column, 'sum' or 'max', label key], the format of a value, whether
 *     its units are `binary`, and the `least` top of its axis
 * @param select called with the time of the sample that the user selects, or with null
 */
export function plot(chart, select) {
  const values = h('span');
  const picture = svg('svg', {'aria-hidden': 'true'});
  const cursor = svg('g');
  const readout = h('div', {class: 'readout', role: 'status'});
  const area = h(
    'div',
    {
      class: 'plot',
      tabindex: 0,
      role: 'group',
      'aria-label': `${t(chart.key)}. ${t('chart_keys')}`,
      onpointerdown: point,
      onpointermove: point,
      onkeydown: step,
      onblur: () => select(null),
      // A finger leaves when it is lifted, and its selection should stay visible.
      onpointerleave: event => {
        if (event.pointerType !== 'touch') select(null);
      },
    },
    picture,
    readout,
  );
  const element = h(
    'section',
    {class: 'card chart', 'aria-label': t(chart.key)},
    h('h2', {}, t(chart.key), values),
    area,
    chart.lines.length > 1
      ? h(
          'div',
          {class: 'key'},
          chart.lines.map((line, i) => h('span', {}, h('i', {class: color(i)}), t(line[2]))),
        )
      : null,
  );
  let slots = [];
  let selected = null;
  let width = 0;
  let top = 1;

  const x = time => LEFT + ((width - LEFT) * (time - slots[0].t)) / (slots.at(-1).t - slots[0].t);
  const y = n => H - 18 - ((H - 30) * n) / top;

  function point(event) {
    const box = area.getBoundingClientRect();
    const at = ((event.clientX - box.left) * width) / box.width;
    select(slots.reduce((best, slot) => (Math.abs(x(slot.t) - at) < Math.abs(x(best.t) - at) ? slot : best)).t);
  }

  function step(event) {
    if (event.key === 'Escape') select(null);
    if (!(event.key in STEPS) || event.altKey || event.ctrlKey || event.metaKey) return;
    event.preventDefault();
    const from = selected ? slots.indexOf(selected) : slots.length;
    select(slots[Math.max(0, Math.min(slots.length - 1, from + STEPS[event.key]))].t);
  }

  /** Draws at least two slots. A line is interrupted where samples are missing. */
  function draw(shown, everyMs) {
    slots = shown;
    width = Math.max(240, area.clientWidth); // one unit is one pixel, so text is not distorted
    top = nice(Math.max(0, ...slots.flatMap(slot => chart.lines.map(line => value(slot, line)))), chart);
    const runs = [];
    slots.forEach((slot, i) =>
      i > 0 && slot.t - slots[i - 1].t <= 3 * everyMs ? runs.at(-1).push(slot) : runs.push([slot]),
    );
    const label = slots.at(-1).t - slots[0].t > DAY_MS / 2 ? time => moment(time).slice(5, 16) : clock;
    picture.setAttribute('viewBox', `0 0 ${width} ${H}`);
    picture.replaceChildren(
      ...[0, top / 2, top].flatMap(n => [
        svg('line', {class: 'grid', x1: LEFT, x2: width, y1: y(n), y2: y(n)}),
        svg('text', {x: LEFT - 6, y: y(n) + 3, 'text-anchor': 'end'}, chart.format(n)),
      ]),
      ...[
        [slots[0].t, 'start'],
        [(slots[0].t + slots.at(-1).t) / 2, 'middle'],
        [slots.at(-1).t, 'end'],
      ].map(([time, anchor]) => svg('text', {x: x(time), y: H - 3, 'text-anchor': anchor}, label(time))),
      ...chart.lines.flatMap((line, i) =>
        runs.flatMap(run => {
          const points = run.map(slot => `${x(slot.t).toFixed(1)},${y(value(slot, line)).toFixed(1)}`).join('L');
          const shade =
            chart.lines.length === 1
              ? [svg('path', {class: 'area', d: `M${x(run[0].t)},${y(0)}L${points}L${x(run.at(-1).t)},${y(0)}Z`})]
              : [];
          return [...shade, svg('path', {class: color(i), d: `M${points}h0`})];
        }),
      ),
      cursor,
    );
  }

  /** Marks the sample at `time`, or shows the latest values if there is none. Only the chart in use has a readout. */
  function mark(time, isInUse) {
    selected = slots.find(slot => slot.t === time) ?? null;
    const texts = chart.lines.map(line => chart.format(value(selected ?? slots.at(-1), line)));
    values.textContent = texts.join(' · ');
    cursor.replaceChildren(
      ...(selected
        ? [
            svg('line', {class: 'cursor', x1: x(time), x2: x(time), y1: y(top), y2: y(0)}),
            ...chart.lines.map((line, i) =>
              svg('circle', {class: color(i), cx: x(time), cy: y(value(selected, line)), r: 3.5}),
            ),
          ]
        : []),
    );
    if (!selected || !isInUse) {
      fill(readout);
      return;
    }
    const lines = [
      h('time', {}, moment(time).slice(0, 19)),
      ...chart.lines.map((line, i) => h('div', {}, line[2] ? t(line[2]) + ' ' : '', h('b', {}, texts[i]))),
    ];
    // Unchanged text is kept, because a screen reader would announce it again.
    if (readout.textContent !== lines.map(line => line.textContent).join('')) fill(readout, lines);
    const isLeft = x(time) < width / 2;
    readout.style.left = isLeft ? x(time) + 10 + 'px' : '';
    readout.style.right = isLeft ? '' : width - x(time) + 10 + 'px';
  }

  return {element, draw, mark};
}
