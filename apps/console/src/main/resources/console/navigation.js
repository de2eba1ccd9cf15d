// The links to the views, and their number keys. On a phone, a button unfolds the links that do not fit on one line.

import {h, fill} from './dom.js';
import {t, addWords} from './words.js';

addWords({
  en: {nav_more: 'More', nav_key: 'Keyboard shortcut: {key}'},
  ko: {nav_more: '더 보기', nav_key: '단축키: {key}'},
});

const KEYS = [...'1234567890'];
const ALWAYS_SHOWN = 3;

/** Returns the view that a key opens, if any. */
export const viewOfKey = (views, key) => views[KEYS.indexOf(key)];

/** @param counts the badges by view, as {n, bad} */
export function showNavigation(views, current, counts) {
  const nav = document.getElementById('nav');
  const link = (name, i) =>
    h(
      'a',
      {
        id: 'to-' + name,
        href: '#/' + name,
        class: i >= ALWAYS_SHOWN && 'folded',
        title: KEYS[i] && t('nav_key', {key: KEYS[i]}),
        'aria-keyshortcuts': KEYS[i],
        'aria-current': name === current && 'page',
        onclick: () => more.setAttribute('aria-expanded', 'false'),
      },
      t(name),
      counts[name]?.n > 0 && h('span', {class: counts[name].bad ? 'count bad' : 'count'}, String(counts[name].n)),
    );
  const isFolded = views.indexOf(current) >= ALWAYS_SHOWN;
  const more = h(
    'button',
    {
      id: 'more-views',
      class: isFolded && 'current',
      'aria-expanded': document.getElementById('more-views')?.getAttribute('aria-expanded') ?? 'false',
      onclick: () => more.setAttribute('aria-expanded', more.getAttribute('aria-expanded') === 'false'),
    },
    t(isFolded ? current : 'nav_more'),
  );
  const links = views.map(link);
  nav.setAttribute('aria-label', t('views'));
  fill(nav, links.slice(0, ALWAYS_SHOWN), views.length > ALWAYS_SHOWN && more, links.slice(ALWAYS_SHOWN));
}
