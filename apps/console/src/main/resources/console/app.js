// The application shell: polls the broker and routes between the views.

import {h, fill} from './dom.js';
import {showNavigation, viewOfKey} from './navigation.js';
import {expectOnPage, get, post} from './net.js';
import {learnConsoles, noteSwitch, showOutage} from './outage.js';
import {keepPrintable} from './printable.js';
import {t, speak, currentLanguage, stored, store} from './words.js';
import * as overview from './views/overview.js';
import * as brokers from './views/brokers.js';
import * as map from './views/map.js';
import * as topics from './views/topics.js';
import * as groups from './views/groups.js';
import * as clients from './views/client-list.js';
import * as charts from './views/charts.js';
import * as moves from './views/moves.js';
import * as events from './views/events.js';
import * as health from './views/health.js';
import * as denials from './views/denials.js';
import * as security from './views/security.js';
import * as team from './views/team.js';
import * as mirrors from './views/mirrors.js';
import * as audit from './views/audit.js';
import * as login from './views/login.js';
import {claimDrafts, drafts, setDraftsAside} from './drafts.js';

const VIEWS = {
  overview,
  topics,
  groups,
  team,
  brokers,
  map,
  charts,
  events,
  health,
  moves,
  clients,
  denials,
  security,
  audit,
  mirrors,
};
/** The views that require DESCRIBE on the cluster. */
const OF_CLUSTER = ['overview', 'brokers', 'charts', 'moves', 'events', 'health'];
const PULSE_MS = 500;
const HIDDEN_MS = 5000;
const EVENTS_KEPT = 500;
/** A session that is unknown this soon after the login has not expired: its cookie or its broker was not reached. */
const LOST_SESSION_MS = 5000;

/** The shared state, passed to the view on every poll. `silent` is the error of the last poll, if it failed. `findings` is null while unknown. */
const state = {pulse: null, pulseAt: 0, events: [], lastEvent: 0, silent: null, findings: null};
/** Loaded once, because a new element could not load the image while the broker is down. */
const logo = h('img', {src: 'mark.svg', alt: ''});
let view = null;
let shown = null;
let route = '';
/** The callback to run after login; null unless the login form is shown. */
let enter = null;
/** The time of the last login; 0 after a logout. */
let enteredAt = 0;
let isSessionLost = false;

/** Returns the views that are available to the current user. */
function offered() {
  const may = state.pulse?.may;
  return Object.keys(VIEWS).filter(name => {
    if (name === 'team') return Boolean(state.pulse?.team);
    return ['denials', 'security', 'audit', 'mirrors'].includes(name)
      ? may?.[name]
      : may?.cluster !== false || !OF_CLUSTER.includes(name);
  });
}

/** A URL that was typed or cut may contain a % that begins no escape. */
function decoded(text) {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

function parse() {
  const [path, ...query] = location.hash.replace(/^#\/?/, '').split('?');
  const [name, ...rest] = path.split('/').map(decoded);
  const isView = Object.hasOwn(VIEWS, name);
  return {
    name: isView ? name : 'overview',
    argument: isView ? rest.join('/') : '',
    values: new URLSearchParams(query.join('?')),
  };
}

const closeAll = dialogs => document.querySelectorAll(dialogs).forEach(dialog => dialog.close());

/** Replaces the page. Nothing of the former one remains, so that no action can rest on it. */
function show() {
  const {name, argument, values} = parse();
  const main = document.getElementById('main');
  shown?.close?.();
  closeAll('dialog');
  expectOnPage({});
  view = name;
  main.replaceChildren();
  shown = enter
    ? login.open(main, enter, isSessionLost)
    : VIEWS[name].open(main, {argument, values, state, reopen: show});
  frame();
  if (state.pulse) shown.beat(state, true);
  document.title = t(name) + (argument ? ' · ' + argument : '') + ' – Dure';
}

/** Renders the top bar and the navigation. They are rebuilt only when their content changes. */
let framed = '';
function frame() {
  showOutage(state);
  const p = state.pulse;
  const [kind, words] = health.summary(state);
  const bad = health.problemsOf(state).filter(f => f.severity === 'HIGH').length;
  const all = health.problemsOf(state).length;
  const now = JSON.stringify([
    kind,
    words,
    view,
    bad,
    all,
    p?.cluster,
    p?.node,
    p?.write,
    p?.moving,
    p?.user,
    offered(),
    Boolean(enter),
    currentLanguage(),
  ]);
  if (now === framed) return;
  framed = now;
  const focused = document.activeElement?.id;
  fill(
    document.getElementById('top'),
    h('span', {class: 'brand'}, logo, 'Dure'),
    enter ? null : h('span', {class: 'pill ' + kind, role: 'status', id: 'summary'}, words),
    h('span', {class: 'grow'}),
    p
      ? h('span', {class: 'soft', id: 'node'}, t('node', {node: p.node}) + (p.write ? '' : ' · ' + t('readonly')))
      : null,
    p?.clusterId ? h('span', {class: 'soft mono', id: 'cluster', title: t('clusterid')}, p.clusterId) : null,
    p?.user ? h('span', {id: 'user', title: p.user}, p.user) : null,
    p?.session ? h('button', {id: 'logout', class: 'plain', onclick: logOut}, t('logout')) : null,
    h(
      'select',
      {
        id: 'language',
        'aria-label': t('language'),
        onchange: e => {
          speak(e.target.value);
          framed = '';
          show();
        },
      },
      [
        ['en', 'English'],
        ['ko', '한국어'],
      ].map(([code, name]) => h('option', {value: code, selected: code === currentLanguage()}, name)),
    ),
    h('button', {id: 'theme', class: 'plain', 'aria-label': t('theme'), title: t('theme'), onclick: turn}, '◐'),
  );
  showNavigation(enter ? [] : offered(), view, {
    [p?.may.cluster ? 'health' : 'team']: {n: all, bad: bad > 0},
    moves: {n: p?.moving},
  });
  document.getElementById('skip').textContent = t('skip');
  if (focused) document.getElementById(focused)?.focus();
}

function turn() {
  const dark = document.documentElement.dataset.theme
    ? document.documentElement.dataset.theme === 'dark'
    : matchMedia('(prefers-color-scheme: dark)').matches;
  document.documentElement.dataset.theme = dark ? 'light' : 'dark';
  store('theme', document.documentElement.dataset.theme);
}

/** Waits until a user has logged in, and discards the data of the previous user. */
async function logIn() {
  setDraftsAside(state.pulse?.user);
  Object.assign(state, {pulse: null, events: [], lastEvent: 0, silent: null, findings: null});
  sessionStorage.removeItem('dure.resets');
  isSessionLost = Date.now() - enteredAt < LOST_SESSION_MS;
  await new Promise(entered => {
    enter = entered;
    show();
  });
  enter = null;
  enteredAt = Date.now();
  show();
}

async function logOut() {
  enteredAt = 0;
  try {
    await post('logout', {});
    drafts.clear();
  } catch (failure) {
    if (failure.status !== 401) alert(t('logoutfailed'));
  }
}

async function beat() {
  try {
    // Event IDs start from 1 again when a broker restarts, so all events are requested after a failure.
    const after = state.silent ? 0 : state.lastEvent;
    await showPulse(await get('pulse', {after}), after).catch(console.error);
  } catch (failure) {
    if (failure.status === 401) {
      await logIn();
      return;
    }
    // The view keeps its content, because its own requests would also fail.
    state.silent = failure;
    frame();
    if (!failure.status) shown.silent?.();
  } finally {
    setTimeout(beat, document.hidden ? HIDDEN_MS : PULSE_MS);
  }
}

/** @param after the ID of the event after which the pulse's events were requested */
async function showPulse(pulse, after) {
  if (state.pulse && pulse.cluster !== state.pulse.cluster) location.reload();
  // A load balancer may switch to another broker, which numbers its events differently.
  const switched = Boolean(state.pulse) && pulse.node !== state.pulse.node;
  if (switched) noteSwitch();
  if (state.silent || switched) Object.assign(state, {events: [], lastEvent: 0});
  const fresh = after > state.lastEvent ? [] : pulse.events.filter(e => e.id > state.lastEvent);
  if (fresh.length) {
    state.events = state.events.concat(fresh).slice(-EVENTS_KEPT);
    state.lastEvent = fresh.at(-1).id;
  }
  const changed = Boolean(!state.pulse || state.pulse.image !== pulse.image || state.silent);
  // The tabs of a browser share the session, so another tab may have logged in as another user.
  const isOtherUser = Boolean(state.pulse) && pulse.user !== state.pulse.user;
  Object.assign(state, {pulse, pulseAt: Date.now(), silent: null});
  if (isOtherUser) {
    drafts.clear();
    Object.assign(state, {events: [], lastEvent: 0, findings: null});
  }
  if (claimDrafts(pulse.user) || isOtherUser) show();
  frame();
  learnConsoles(pulse);
  await shown.beat(state, changed);
}

/** Repeats the health check, and sooner after the cluster has changed. */
let diagnosed = {at: 0, image: -1};
async function diagnose() {
  const image = state.pulse?.image;
  const everyMs = document.hidden ? 60_000 : image === diagnosed.image ? 5_000 : 2_100;
  // A member that may not describe the cluster sees the problems of its team.
  if ((state.pulse?.may.cluster || state.pulse?.team) && Date.now() - diagnosed.at > everyMs) {
    const checkup = await get(state.pulse.may.cluster ? 'findings' : 'team').catch(() => null);
    state.findings = checkup?.findings ?? null;
    state.backup = checkup ? checkup.backup : state.backup && {};
    diagnosed = {at: Date.now(), image};
  }
  setTimeout(diagnose, state.pulse ? PULSE_MS : 50);
}

document.addEventListener('keydown', event => {
  if (
    event.ctrlKey ||
    event.metaKey ||
    event.altKey ||
    /^(INPUT|TEXTAREA|SELECT)$/.test(event.target.tagName) ||
    document.querySelector('dialog[open]')
  )
    return;
  const name = viewOfKey(offered(), event.key);
  if (name && !enter) location.hash = '#/' + name;
});

document.addEventListener('visibilitychange', () => {
  if (!document.hidden && state.pulse && !state.silent) shown.beat(state, true);
});
addEventListener('hashchange', () => {
  if (location.hash === route) return;
  route = location.hash;
  closeAll('dialog.action');
  // A view may handle a change of its URL in place, which preserves the focus.
  const to = parse();
  if (to.name === view && shown.turn?.(to)) return;
  show();
  document.getElementById('main').focus({preventScroll: true});
});

// The fragment of the URL is the route, so the link must not change it.
document.getElementById('skip').addEventListener('click', event => {
  event.preventDefault();
  document.getElementById('main').focus();
});

keepPrintable();
if (stored('theme')) document.documentElement.dataset.theme = stored('theme');
speak(currentLanguage());
route = location.hash;
show();
beat();
diagnose();
