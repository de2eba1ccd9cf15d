// The groups view: members, and lag in records and in time.

import {h, renew, table, count} from '../dom.js';
import {get, inTurn} from '../net.js';
import {t} from '../words.js';
import {pager} from './pager.js';

const EVERY_MS = 3000;

export function age(seconds) {
  if (seconds < 0) return t('unknown');
  if (seconds < 1) return seconds === 0 ? '–' : '< ' + t('s', {n: 1});
  if (seconds < 120) return t('s', {n: Math.round(seconds)});
  if (seconds < 7200) return t('min', {n: Math.round(seconds / 60)});
  if (seconds < 172800) return t('h', {n: Math.round(seconds / 3600)});
  return t('d', {n: Math.round(seconds / 86400)});
}

/** Formats a group's lag. It is never "up to date" while the lag of a partition is unknown. */
function lagOf(g, none) {
  if (g.commits === undefined) return t('unknown');
  if (!g.commits) return t('nocommits');
  if (g.unmeasured) return g.lag ? t('atleast', {n: count(g.lag)}) : t('unknown');
  return g.lag ? count(g.lag) : none;
}

export function open(main, {argument}) {
  const body = h('div', {class: 'stack'}, t('loading'));
  let filter = '';
  let from = 0;
  let uncommittedFrom = 0;
  let asked = 0;
  main.append(h('div', {class: 'head'},
    argument ? [h('a', {href: '#/groups'}, t('groups')), h('span', {class: 'soft'}, '/'), h('h1', {}, argument)] : h('h1', {}, t('groups')),
    h('span', {class: 'grow'}),
    argument ? null : h('input', {type: 'search', placeholder: t('filter'), 'aria-label': t('filter'), oninput: (e) => { filter = e.target.value.trim(); from = 0; load(); }})), body);

  const load = inTurn(async () => {
    asked = Date.now();
    try {
      if (argument) one(await get('group', {group: argument, from, uncommittedFrom}));
      else list(await get('groups', {filter, from}));
    } catch (failure) {
      renew(body, h('p', {class: 'badtext'}, t('failed', {why: failure.message})));
    }
  });

  function list(page) {
    renew(body, h('div', {class: 'card'}, page.groups.length ? table(
      [[t('group')], [t('type')], [t('state')], [t('coordinator'), 'num'], [t('topics'), 'num'], [t('lag'), 'num'], [t('seconds'), 'num']],
      page.groups.map((g) => ({open: true, cells: [g.described ? h('a', {href: '#/groups/' + encodeURIComponent(g.id)}, g.id) : g.id, g.type, g.state, String(g.coordinator), ...(g.described ? [g.commits === undefined ? '–' : count(g.topics), lagOf(g, '0'), age(g.seconds)] : ['–', '–', '–'])]})))
      : h('p', {class: 'empty'}, t(filter ? 'nogroupmatch' : 'nogroups'))),
      pager(page, go));
  }

  function go(to) {
    from = to;
    load();
  }

  function one(g) {
    renew(body,
      h('div', {class: 'card row'}, fact(t('state'), g.state), fact(t('type'), g.type), fact(t('coordinator'), g.coordinator), fact(t('lag'), lagOf(g, t('uptodate'))), fact(t('seconds'), age(g.seconds))),
      h('section', {class: 'card'}, h('h2', {}, t('members')), g.members.length ? table(
        [[t('member')], [t('client')], [t('host')], [t('holds')]], g.members.map((m) => [h('code', {}, m.id), m.client, m.host.replace(/^\//, ''), m.holds || '–']))
        : h('p', {class: 'soft'}, t('nomembers'))),
      g.total === 0 ? null : h('section', {class: 'card'}, h('h2', {}, t('lag')), g.total > g.page ? h('p', {class: 'soft'}, t('mostunread')) : null, table(
        [[t('topic')], [t('partition'), 'num'], [t('committed'), 'num'], [t('end'), 'num'], [t('lag'), 'num'], [t('seconds'), 'num']],
        g.lags.map((l) => [h('a', {href: '#/topics/' + encodeURIComponent(l.topic)}, l.topic), String(l.partition), h('a', {href: unread(l), title: t('seeunread')}, count(l.committed)), l.end < 0 ? '–' : count(l.end), l.lag < 0 ? '–' : count(l.lag), age(l.seconds)])),
        pager(g, go)),
      g.uncommitted.total === 0 ? null : h('section', {class: 'card'}, h('h2', {}, t('uncommitted')), h('p', {class: 'soft'}, t('uncommittedhint')), table(
        [[t('topic')], [t('partition'), 'num'], [t('end'), 'num']],
        g.uncommitted.partitions.map((p) => [h('a', {href: `#/topics/${encodeURIComponent(p.topic)}?partition=${p.partition}`}, p.topic), String(p.partition), count(p.end)])),
        pager(g.uncommitted, (to) => { uncommittedFrom = to; load(); })));
  }

  /** Returns a link to the records that the group will read next. */
  const unread = (l) => `#/topics/${encodeURIComponent(l.topic)}?partition=${l.partition}&from=offset:${l.committed}`;

  const fact = (words, value) => h('div', {class: 'field'}, h('div', {class: 'soft'}, words), h('b', {}, String(value)));

  return {async beat() { if (Date.now() - asked > EVERY_MS) await load(); }};
}
