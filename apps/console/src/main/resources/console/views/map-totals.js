// The parts of a topic's row on the map of a large cluster.

import {h, hueOf} from '../dom.js';
import {count} from '../figures.js';
import {t, tn} from '../words.js';

/** Returns a tag for the worst problem of a topic, if it has one and is listed with its totals. */
export function trouble({sums, count: partitions}) {
  if (!sums) return null;
  const offline = sums.reduce((rest, {leads}) => rest - leads, partitions);
  if (offline > 0) return h('span', {class: 'tag bad'}, tn('offline', offline));
  return sums.some(({behind}) => behind > 0) && h('span', {class: 'tag warn'}, t('underreplicated'));
}

/** Shows the replicas of a topic on one broker. The bar is full if the broker has a replica of every partition. */
export function cell(topic, broker) {
  const s = topic.sums.find(each => each.broker === broker);
  if (!s || !s.copies) return h('td', {class: 'soft'}, '·');
  const part = (kind, n) => h('i', {class: kind, 'width%': (100 * Math.max(0, n)) / topic.count});
  const late = s.behind ? `, ${count(s.behind)} ${t('late')}` : '';
  return h(
    'td',
    {
      hue: hueOf(topic.name),
      title: `${count(s.leads)} ${t('leads')}, ${count(s.copies - s.leads)} ${t('follows')}${late}`,
    },
    h(
      'span',
      {class: 'meter'},
      h('span', {class: s.behind > 0 && 'warntext'}, `${count(s.leads)} / ${count(s.copies)}`),
      h(
        'span',
        {class: 'bar', 'aria-hidden': 'true'},
        part(null, s.leads),
        part('copies', s.copies - s.leads - s.behind),
        part('behind', s.behind),
      ),
    ),
  );
}
