// The live map: one box per broker and one tile per replica, at the same position in every box. A filled tile is a leader,
// and an outlined tile is a follower. A leader change is animated by moving the filled tile.

import {h, fill, hueOf, shortName} from '../dom.js';
import {count, derived, isCurrent, isPartial, omissions} from '../figures.js';
import {get, inTurn} from '../net.js';
import {t} from '../words.js';
import {modeOf} from './brokers.js';
import {feed} from './events.js';
import {listState, noTopics} from './listing.js';
import {legend} from './map-legend.js';
import {cell, trouble} from './map-totals.js';
import {pager} from './pager.js';

const TRAVEL_MS = 900;
/** Above this number of topics, the boxes would be longer than a screen or two, so a table of totals is shown. */
const DETAIL_TOPICS = 12;
const NOTHING = {leads: 0, copies: 0, behind: 0};

export function open(main, {values, state}) {
  let chosen = '';
  let before = null; // the previous map, for detecting changes
  let built = ''; // the current structure of the boxes, which are rebuilt only when it changes
  let tiles = new Map(); // "broker topic p" -> element
  let stale = false; // the last request failed

  const listing = listState('map', values, () => load());
  const boxes = h('div', {class: 'brokers'});
  const cells = h('div', {class: 'card wide all'}); // shown below the boxes if there are too many partitions for tiles
  const note = h('div', {class: 'soft note'});
  const told = h('p', {class: 'told', id: 'told', 'aria-live': 'off'}, t('maphint'));
  const tileLegend = legend();
  const pages = h('div', {});
  const news = feed(15);
  main.append(
    h('div', {class: 'head'}, h('h1', {}, t('map')), h('span', {class: 'grow'}), listing.filter, listing.internal),
    h('div', {class: 'mapgrid'}, h('div', {}, note, boxes, pages, told, tileLegend), news.element),
  );

  const load = inTurn(async () => {
    if (!state.pulse) return;
    try {
      draw(await get('map', {...listing.values(), topic: chosen, problemsFirst: true, detailTopics: DETAIL_TOPICS}));
      stale = false;
    } catch (failure) {
      fill(note, t('failed', {why: failure.message}));
      stale = true;
    }
  });

  function draw(map) {
    fill(note, map.detail ? !map.topics.length && noTopics(map, listing) : t('sums'), omissions(map.total));
    turning(map);
    told.hidden = !map.detail;
    tileLegend.hidden = !map.detail && !chosen;
    news.element.hidden = !map.detail || !state.pulse.may.cluster;
    if (map.detail) detailed(map);
    else sums(map);
  }

  function turning(map) {
    fill(pages, map.detail ? null : pager(map, from => listing.set({from})));
  }

  // ---- one tile per partition

  function detailed(map) {
    const brokers = state.pulse.brokers;
    const small = map.partitions > 120;
    const shape = JSON.stringify([
      small,
      brokers.map(b => b.id),
      map.topics.map(x => [x.name, x.partitions.length]),
      t('leads'),
    ]);
    if (shape !== built) {
      build(brokers, map, small);
      built = shape;
      before = null;
    }
    const sums = countShown(map);
    for (const broker of brokers) {
      const {leads, copies, behind} = sums.get(broker.id) ?? NOTHING;
      head({...broker, leads: derived(map.total, leads), copies: derived(map.total, copies), behind});
    }
    const travels = before ? moved(before, map) : [];
    const starts = travels.map(each => ({
      ...each,
      start: tiles.get(each.fromKey)?.getBoundingClientRect(),
      look: tiles.get(each.fromKey)?.cloneNode(true),
    }));
    paint(map);
    starts.forEach(travel);
    before = map;
  }

  /** The counts in the boxes cover only the topics shown, so they exclude hidden internal topics. */
  function countShown(map) {
    const sums = new Map();
    for (const topic of map.topics) {
      for (const p of topic.partitions) {
        for (const id of new Set([...p.replicas, ...(p.adding ?? []), ...(p.removing ?? [])])) {
          const sum = sums.get(id) ?? {...NOTHING};
          if (p.leader === id) sum.leads++;
          sum.copies++;
          if (!p.inSync.includes(id)) sum.behind++;
          sums.set(id, sum);
        }
      }
    }
    return sums;
  }

  function build(brokers, map, small) {
    const at = document.activeElement?.dataset?.key;
    tiles = new Map();
    fill(
      boxes,
      brokers.map(broker =>
        box(
          broker,
          map.topics.map(topic => [
            h('div', {class: 'topicname', hue: hueOf(topic.name)}, h('b', {}, shortName(topic.name))),
            h(
              'div',
              {
                class: 'tiles' + (small ? ' small' : ''),
                hue: hueOf(topic.name),
                role: 'group',
                'aria-label': topic.name,
              },
              topic.partitions.map(p => {
                const key = broker.id + ' ' + topic.name + ' ' + p.p;
                const tile = h(
                  'div',
                  {
                    class: 'tile none',
                    'data-key': key,
                    role: 'button',
                    tabindex: '-1',
                    onfocus: () => tell(key),
                    onmouseenter: () => tell(key),
                    onclick: () => {
                      location.hash = '#/topics/' + encodeURIComponent(topic.name) + '/partitions';
                    },
                  },
                  '',
                );
                tiles.set(key, tile);
                return tile;
              }),
            ),
          ]),
        ),
      ),
    );
    const first = tiles.get(at) ?? tiles.values().next().value;
    first?.setAttribute('tabindex', '0');
    if (at) first?.focus({preventScroll: true});
  }

  function box(broker, content) {
    return h(
      'section',
      {class: 'broker', id: 'broker-' + broker.id, 'aria-label': t('broker', {id: broker.id})},
      h('header', {}),
      h('div', {class: 'where'}),
      h('div', {class: 'counts'}),
      content,
    );
  }

  function head(broker) {
    const box = document.getElementById('broker-' + broker.id);
    const quorum = state.pulse.quorum;
    const role = quorum?.leader === broker.id ? 'controller' : quorum?.voters.includes(broker.id) ? 'voter' : '';
    // Without a controller, a failed broker cannot be declared offline.
    const isAway = !broker.live || (!isCurrent(state.pulse) && !broker.heard && broker.id !== state.pulse.node);
    const now = JSON.stringify([broker, role, isAway, isPartial(broker.copies), state.pulse.image]);
    if (box.dataset.now === now) return;
    box.dataset.now = now;
    box.classList.toggle('away', isAway);
    const leads = isAway ? 0 : broker.leads;
    fill(
      box.querySelector('header'),
      h('h2', {}, t('broker', {id: broker.id})),
      isAway
        ? h('span', {class: 'tag bad'}, t(broker.live ? 'unreachable' : 'gone'))
        : role
          ? h('span', {class: role === 'voter' ? 'tag quiet' : 'tag'}, t(role))
          : null,
      modeOf(broker, state.pulse.brokers.find(({id}) => id === broker.id).leads),
    );
    fill(box.querySelector('.where'), broker.address + (broker.rack ? ' · ' + t('rack', {rack: broker.rack}) : ''));
    const follows = derived(broker.copies, broker.copies - leads);
    fill(
      box.querySelector('.counts'),
      h('span', {}, h('b', {}, count(leads)), ' ' + t('leads')),
      h('span', {}, h('b', {}, count(follows)), ' ' + t('follows')),
      broker.live && broker.behind > 0
        ? h('span', {class: 'warntext'}, h('b', {class: 'warntext'}, count(broker.behind)), ' ' + t('late'))
        : null,
    );
  }

  function role(p, id, live) {
    const is = list => list?.includes(id);
    if (!is(p.replicas) && !is(p.adding) && !is(p.removing)) return 'none';
    if (p.leader === id) return 'leader';
    if (p.leader < 0) return 'orphan';
    if (!live) return 'gone';
    if (is(p.removing)) return 'removing';
    if (is(p.adding) && !is(p.inSync)) return 'adding';
    return is(p.inSync) ? 'follower' : 'behind';
  }

  const WORDS = {
    leader: 'leader',
    follower: 'follower',
    behind: 'late',
    adding: 'adding',
    removing: 'removing',
    gone: 'lost',
    orphan: 'orphan',
    none: 'nocopy',
  };
  let known = new Map();

  function paint(map) {
    known = new Map();
    for (const broker of state.pulse.brokers) {
      for (const topic of map.topics) {
        for (const p of topic.partitions) {
          const key = broker.id + ' ' + topic.name + ' ' + p.p;
          const tile = tiles.get(key);
          const is = role(p, broker.id, broker.live);
          known.set(key, {topic: topic.name, p, broker: broker.id, is});
          if (tile.dataset.is !== is) {
            tile.dataset.is = is;
            tile.className = 'tile ' + is;
            tile.textContent = is === 'none' ? '' : String(p.p);
            tile.setAttribute(
              'aria-label',
              topic.name + '-' + p.p + ', ' + t('broker', {id: broker.id}) + ': ' + t(WORDS[is]),
            );
          }
        }
      }
    }
    if (document.activeElement?.dataset?.key) tell(document.activeElement.dataset.key);
  }

  function tell(key) {
    const it = known.get(key);
    if (!it) return;
    told.textContent = t('told', {
      topic: it.topic,
      p: it.p.p,
      broker: it.broker,
      state: t(WORDS[it.is]),
      leader: it.p.leader < 0 ? t('none') : it.p.leader,
      inSync: it.p.inSync.join(', '),
      epoch: it.p.epoch,
    });
  }

  function moved(old, now) {
    const leaders = new Map();
    old.topics.forEach(topic => topic.partitions.forEach(p => leaders.set(topic.name + ' ' + p.p, p.leader)));
    const travels = [];
    now.topics.forEach(topic =>
      topic.partitions.forEach(p => {
        const was = leaders.get(topic.name + ' ' + p.p);
        if (was !== undefined && was >= 0 && p.leader >= 0 && was !== p.leader) {
          const place = topic.name + ' ' + p.p;
          travels.push({fromKey: was + ' ' + place, toKey: p.leader + ' ' + place, hue: hueOf(topic.name)});
        } else if (was === -1 && p.leader >= 0) {
          tiles.get(p.leader + ' ' + topic.name + ' ' + p.p)?.classList.add('fresh');
        }
      }),
    );
    return travels;
  }

  function travel({start, look, toKey, hue}) {
    const target = tiles.get(toKey);
    if (!target || !start || !look || matchMedia('(prefers-reduced-motion: reduce)').matches || document.hidden) return;
    const end = target.getBoundingClientRect();
    look.className = 'tile leader flying';
    look.removeAttribute('data-key');
    look.setAttribute('aria-hidden', 'true');
    look.style.setProperty('--hue', hue);
    Object.assign(look.style, {
      left: start.left + 'px',
      top: start.top + 'px',
      width: start.width + 'px',
      height: start.height + 'px',
    });
    document.body.append(look);
    const lift = Math.min(60, Math.abs(end.left - start.left) / 6 + 14);
    look.animate(
      [
        {transform: 'translate(0, 0)'},
        {transform: `translate(${(end.left - start.left) / 2}px, ${(end.top - start.top) / 2 - lift}px) scale(1.12)`},
        {transform: `translate(${end.left - start.left}px, ${end.top - start.top}px)`},
      ],
      {duration: TRAVEL_MS, easing: 'ease-in-out'},
    ).onfinish = () => {
      look.remove();
      target.classList.add('fresh');
    };
  }

  boxes.addEventListener('keydown', event => {
    const key = event.target.dataset?.key;
    if (!key) return;
    if (event.key === 'Enter' || event.key === ' ') {
      event.preventDefault();
      event.target.click();
      return;
    }
    const [broker, ...place] = key.split(' ');
    const ids = [...new Set([...tiles.keys()].map(k => k.split(' ')[0]))];
    const places = [...tiles.keys()].filter(k => k.startsWith(broker + ' ')).map(k => k.slice(broker.length + 1));
    let b = ids.indexOf(broker);
    let i = places.indexOf(place.join(' '));
    switch (event.key) {
      case 'ArrowRight':
        if (b < ids.length - 1) b++;
        break;
      case 'ArrowLeft':
        if (b > 0) b--;
        break;
      case 'ArrowDown':
        i = Math.min(places.length - 1, i + 1);
        break;
      case 'ArrowUp':
        i = Math.max(0, i - 1);
        break;
      case 'Home':
        i = 0;
        break;
      case 'End':
        i = places.length - 1;
        break;
      default:
        return;
    }
    event.preventDefault();
    const next = tiles.get(ids[b] + ' ' + places[i]);
    event.target.setAttribute('tabindex', '-1');
    next.setAttribute('tabindex', '0');
    next.focus();
  });

  // ---- totals, if there are too many partitions to draw

  function sums(map) {
    const ids = state.pulse.brokers.map(b => b.id);
    const shape = JSON.stringify(['sums', ids, t('leads')]);
    if (shape !== built) {
      tiles = new Map();
      fill(
        boxes,
        state.pulse.brokers.map(broker => box(broker, [])),
        cells,
      );
      built = shape;
    }
    before = null;
    state.pulse.brokers.forEach(broker => head(broker));
    const rows = map.topics.map(topic =>
      h(
        'tr',
        {class: 'open'},
        h(
          'th',
          {scope: 'row'},
          h(
            'button',
            {
              class: 'plain',
              'aria-label': topic.name,
              'aria-expanded': String(topic.name === chosen),
              onclick: () => {
                chosen = topic.name === chosen ? '' : topic.name;
                load();
              },
            },
            shortName(topic.name),
          ),
          trouble(topic),
        ),
        h('td', {class: 'num minor'}, count(topic.count)),
        topic.sums ? ids.map(id => cell(topic, id)) : h('td', {colspan: ids.length}, strips(topic)),
      ),
    );
    const table = h(
      'table',
      {class: 'totals'},
      h(
        'thead',
        {},
        h(
          'tr',
          {},
          h('th', {scope: 'col'}, t('topic')),
          h('th', {scope: 'col', class: 'num minor'}, t('partitions')),
          state.pulse.brokers.map(b => h('th', {scope: 'col', class: !b.live && 'badtext'}, t('broker', {id: b.id}))),
        ),
      ),
      h('tbody', {}, rows),
    );
    fill(cells, table);
  }

  /** Renders the partitions of one topic as a row of tiles per broker. */
  function strips(topic) {
    return state.pulse.brokers
      .map(broker =>
        h(
          'div',
          {},
          h('div', {class: 'topicname'}, t('broker', {id: broker.id})),
          h(
            'div',
            {class: 'tiles small', hue: hueOf(topic.name)},
            topic.partitions.map(p => {
              const is = role(p, broker.id, broker.live);
              return h(
                'div',
                {class: 'tile ' + is, title: topic.name + '-' + p.p + ': ' + t(WORDS[is])},
                is === 'none' ? '' : String(p.p),
              );
            }),
          ),
        ),
      )
      .concat(
        topic.count > topic.partitions.length
          ? [h('p', {class: 'soft'}, t('of', {from: 1, to: count(topic.partitions.length), total: count(topic.count)}))]
          : [],
      );
  }

  return {
    turn: listing.turn,

    async beat(_, changed) {
      await news.beat(state);
      if (changed || stale) await load();
    },

    /** The console's own broker is not responding, so its role and counts are no longer valid. */
    silent() {
      const box = document.getElementById('broker-' + state.pulse?.node);
      if (!box?.dataset.now) return;
      box.dataset.now = '';
      box.classList.add('away');
      box.querySelector('header .tag')?.remove();
      box.querySelector('header').append(h('span', {class: 'tag bad'}, t('gone')));
      fill(box.querySelector('.counts'));
    },
  };
}
