// The legend of the map's tiles.

import {h} from '../dom.js';
import {t} from '../words.js';

export function legend() {
  const one = (kind, words) =>
    h('span', {}, h('i', {class: 'tile ' + kind, 'aria-hidden': 'true'}, kind === 'none' ? '' : '0'), t(words));
  return h(
    'div',
    {class: 'legend'},
    one('leader', 'leader'),
    one('follower', 'follower'),
    one('behind', 'late'),
    one('adding', 'adding'),
    one('gone', 'lost'),
    one('orphan', 'orphan'),
  );
}
