// The Previous and Next buttons of a paginated list.

import {h} from '../dom.js';
import {count} from '../figures.js';
import {t} from '../words.js';

/** Renders nothing if there is only one page. `go` is called with the start index of the selected page. */
export function pager({from, page, total}, go) {
  if (total <= page) return null;
  return h(
    'div',
    {class: 'row pager'},
    h('button', {disabled: from === 0, onclick: () => go(Math.max(0, from - page))}, t('back')),
    h(
      'span',
      {class: 'soft'},
      t('of', {from: count(from + 1), to: count(Math.min(total, from + page)), total: count(total)}),
    ),
    h('button', {disabled: from + page >= total, onclick: () => go(from + page)}, t('forward')),
  );
}
