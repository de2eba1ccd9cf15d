// The events view: one entry for each incident, with its consequences folded.

import {h, renew, clock} from '../dom.js';
import {isPartial, omissions} from '../figures.js';
import {t, tn, sentence, addWords} from '../words.js';
import {incidents} from './incidents.js';

addWords({
  en: {
    ev_similar: 'and {n} similar events',
    ev_LEADERS_1: '1 leader changed',
    ev_LEADERS: '{n} leaders changed',
    ev_LEADER_MISSING_1: '1 partition lost its leader',
    ev_LEADER_MISSING: '{n} partitions lost their leaders',
    ev_LEADER_FOUND_1: '1 partition came back online',
    ev_LEADER_FOUND: '{n} partitions came back online',
    ev_COPY_BEHIND_1: '1 replica fell out of sync',
    ev_COPY_BEHIND: '{n} replicas fell out of sync',
    ev_COPY_IN_STEP_1: '1 replica caught up',
    ev_COPY_IN_STEP: '{n} replicas caught up',
    ev_MOVE_BEGUN_1: '1 reassignment started',
    ev_MOVE_BEGUN: '{n} reassignments started',
    ev_MOVE_DONE_1: '1 reassignment ended',
    ev_MOVE_DONE: '{n} reassignments ended',
    ev_CONTROLLER_MOVED: 'the controller moved',
  },
  ko: {
    ev_similar: '그 밖에 비슷한 이벤트 {n}건',
    ev_LEADERS: '리더 {n}개 변경',
    ev_LEADER_MISSING: '파티션 {n}개 리더 상실',
    ev_LEADER_FOUND: '파티션 {n}개 복구',
    ev_COPY_BEHIND: '복제본 {n}개 동기화 중단',
    ev_COPY_IN_STEP: '복제본 {n}개 동기화 완료',
    ev_MOVE_BEGUN: '재할당 {n}건 시작',
    ev_MOVE_DONE: '재할당 {n}건 종료',
    ev_CONTROLLER_MOVED: '컨트롤러 변경',
  },
});

const BAD = /BROKER_AWAY|LEADER_MISSING|COPY_BEHIND/;
const GOOD = /BROKER_BACK|LEADER_FOUND|COPY_IN_STEP|BROKER_JOINED/;
/** Shorter bursts are listed in full. */
const FOLDED_BURST = 4;

const time = event => h('time', {datetime: new Date(event.at).toISOString()}, clock(event.at));

/** Sums the consequences of an incident by kind. */
function totals(details, broker) {
  const sums = new Map();
  for (const {kind, facts} of details) {
    // The other replicas also catch up with a new leader, which would read like a recovery of the broker.
    if (kind === 'COPY_IN_STEP' && facts.to !== broker) continue;
    const key = 'ev_' + (/LEADER_(DIED|HOME|MOVED)/.test(kind) ? 'LEADERS' : kind);
    sums.set(key, (sums.get(key) ?? 0) + Number(facts.count ?? 1));
  }
  return [...sums].map(([key, n]) => tn(key, n)).join(', ');
}

/** Renders the latest `most` entries into `box`. Entries that the user has unfolded stay open. */
function showEvents(box, events, visibleTopics, most = Infinity) {
  const unfolded = [...box.querySelectorAll('details[open]')].map(({id}) => id);
  const item = (event, summary, details = []) => {
    const id = 'event-' + (details[0] ?? event).id;
    const lines = details.map(each => h('li', {}, time(each), h('div', {}, sentence(each))));
    return h(
      'li',
      {class: BAD.test(event.kind) ? 'bad' : GOOD.test(event.kind) ? 'good' : null},
      time(event),
      h(
        'div',
        {},
        h(event.facts.broker ? 'b' : 'span', {}, sentence(event)),
        lines.length > 0 &&
          h('details', {id, open: unfolded.includes(id)}, h('summary', {}, summary), h('ol', {}, lines)),
      ),
    );
  };
  const items = incidents(events).flatMap(({cause, details}) => {
    if (cause) return item(cause, totals(details, cause.facts.broker) || t('events'), details);
    if (details.length < FOLDED_BURST) return details.toReversed().map(event => item(event));
    return item(details.at(-1), tn('ev_similar', details.length - 1), details.slice(0, -1));
  });
  renew(
    box,
    items.length
      ? h('ol', {class: 'events'}, items.slice(0, most))
      : !isPartial(visibleTopics) && h('p', {class: 'soft'}, t('noevents')),
    omissions(visibleTopics),
  );
}

/** Returns a card with the latest entries, and a function that updates it. */
export function feed(most) {
  const list = h('div');
  const head = h('h2', {}, t('recent'), h('a', {href: '#/events'}, t('allEvents')));
  return {element: h('section', {class: 'card feed', 'aria-label': t('recent')}, head, list), ...live(list, most)};
}

function live(box, most) {
  let drawn = null;
  return {
    async beat({events, pulse}) {
      if (pulse?.may.cluster === false) renew(box, h('p', {class: 'soft'}, t('hiddenevents')));
      else if (events !== drawn) showEvents(box, events, pulse.visibleTopics, most);
      drawn = events;
    },
  };
}

export function open(main) {
  const list = h('div', {class: 'card'}, t('loading'));
  main.append(h('div', {class: 'head'}, h('h1', {}, t('events'))), h('p', {class: 'soft'}, t('sinceStart')), list);
  return live(list);
}
