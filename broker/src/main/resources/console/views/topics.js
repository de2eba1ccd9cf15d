// The topics view: the topic list, and a single topic with its partitions, settings and records.

import {h, fill, renew, table, count, bytes} from '../dom.js';
import {get, inTurn, post} from '../net.js';
import {t, tn} from '../words.js';
import {messages} from './messages.js';
import {pager} from './pager.js';

export function open(main, context) {
  return context.argument ? one(main, context) : list(main, context);
}

function list(main, {state}) {
  let filter = '';
  let internal = false;
  let from = 0;
  let stale = false; // the last request failed
  const body = h('div', {class: 'card'}, t('loading'));
  const said = h('span', {role: 'status', class: 'goodtext'});
  const make = h('button', {class: 'main', hidden: true, onclick: () => create((words) => { said.textContent = words; load(); })}, t('create'));
  main.append(h('div', {class: 'head'}, h('h1', {}, t('topics')), make, said, h('span', {class: 'grow'}),
    h('input', {type: 'search', placeholder: t('filter'), 'aria-label': t('filter'), oninput: (e) => { filter = e.target.value.trim(); from = 0; load(); }}),
    h('label', {}, h('input', {type: 'checkbox', onchange: (e) => { internal = e.target.checked; load(); }}), t('internal'))), body);

  const load = inTurn(async () => {
    try {
      const page = await get('topics', {filter, internal, from});
      renew(body, page.topics.length ? table(
        [[t('topic')], [t('partitions'), 'num'], [t('replicas'), 'num'], [t('state')], [t('settings'), 'num']],
        page.topics.map((topic) => ({open: true, cells: [
          h('a', {href: '#/topics/' + encodeURIComponent(topic.name)}, topic.name),
          count(topic.partitions), count(topic.replicas), stateOf(topic), topic.settings ? count(topic.settings) : '',
        ]}))) : h('p', {class: 'empty'}, t(filter ? 'notopicmatch' : state.pulse?.may.cluster === false ? 'nonevisible' : 'mapempty')),
      pager(page, (to) => { from = to; load(); }));
      stale = false;
    } catch (failure) {
      renew(body, h('p', {class: 'badtext'}, t('failed', {why: failure.message})));
      stale = true;
    }
  });

  return {
    async beat(now, changed) {
      make.hidden = !now.pulse?.may.create;
      if (changed || stale) await load();
    },
  };
}

function stateOf(topic) {
  if (topic.offline) return h('span', {class: 'badtext'}, tn('offline', topic.offline));
  if (topic.behind) return h('span', {class: 'warntext'}, tn('behind', topic.behind));
  if (topic.moving) return h('span', {}, tn('moving', topic.moving));
  return h('span', {class: 'goodtext'}, t('ok'));
}

function create(done) {
  const error = h('p', {class: 'badtext', role: 'alert'});
  const form = h('form', {method: 'dialog', class: 'stack', onsubmit: async (event) => {
    event.preventDefault();
    const data = new FormData(form);
    const values = {topic: data.get('topic').trim()};
    if (data.get('partitions')) values.partitions = data.get('partitions');
    if (data.get('replicas')) values.replicas = data.get('replicas');
    if (data.get('cleanup') === 'compact') values['set.cleanup.policy'] = 'compact';
    try {
      await post('topics', values);
      dialog.close();
      done(t('created', {topic: values.topic}));
    } catch (failure) { error.textContent = failure.message; }
  }},
    h('h2', {}, t('create')),
    h('label', {class: 'field'}, t('name'), h('input', {name: 'topic', required: true, maxlength: 249, pattern: '[a-zA-Z0-9._\\-]+', autocomplete: 'off'})),
    h('div', {class: 'row'},
      h('label', {class: 'field'}, t('partitions'), h('input', {name: 'partitions', type: 'number', min: 1, max: 10000, placeholder: t('defaults')})),
      h('label', {class: 'field'}, t('replicas'), h('input', {name: 'replicas', type: 'number', min: 1, max: 100, placeholder: t('defaults')})),
      h('label', {class: 'field'}, t('cleanup'), h('select', {name: 'cleanup'}, h('option', {value: 'delete'}, t('delete')), h('option', {value: 'compact'}, t('compact'))))),
    error,
    h('div', {class: 'row'}, h('button', {class: 'main'}, t('create')), h('button', {type: 'button', onclick: () => dialog.close()}, t('cancel'))));
  const dialog = h('dialog', {'aria-label': t('create'), onclose: () => dialog.remove()}, form);
  document.body.append(dialog);
  dialog.showModal();
}

function remove(topic) {
  const error = h('p', {class: 'badtext', role: 'alert'});
  const typed = h('input', {name: 'confirm', required: true, autocomplete: 'off', 'aria-label': t('name')});
  const form = h('form', {method: 'dialog', class: 'stack', onsubmit: async (event) => {
    event.preventDefault();
    try {
      await post('topic/delete', {topic, confirm: typed.value});
      dialog.close();
      location.hash = '#/topics';
    } catch (failure) { error.textContent = failure.message; }
  }}, h('h2', {}, t('remove')), h('p', {}, t('sure', {topic})), typed, error,
    h('div', {class: 'row'}, h('button', {class: 'danger'}, t('remove')), h('button', {type: 'button', onclick: () => dialog.close()}, t('cancel'))));
  const dialog = h('dialog', {'aria-label': t('remove'), onclose: () => dialog.remove()}, form);
  document.body.append(dialog);
  dialog.showModal();
}

/** The tabs of a topic's page. Each has its own URL, #/topics/NAME/PART. */
const PARTS = {messages: messagesOf, partitions: partitionsOf, settings: settingsOf};

function one(main, {argument, values}) {
  const [name, asked] = argument.split('/');
  let may = null;
  let shown = null;
  let closed = false;
  const erase = h('button', {class: 'danger', hidden: true, onclick: () => remove(name)}, t('remove'));
  const link = (each) => '#/topics/' + encodeURIComponent(name) + (each === 'messages' ? '' : '/' + each);
  const tabs = h('div', {class: 'tabs', role: 'navigation', 'aria-label': name});
  const body = h('div', {class: 'stack'});
  main.append(
    h('div', {class: 'head'}, h('a', {href: '#/topics'}, t('topics')), h('span', {class: 'soft'}, '/'), h('h1', {}, name), h('span', {class: 'grow'}), erase),
    tabs, body);

  /** Only permitted tabs are shown and requested. */
  const learn = inTurn(async () => {
    try {
      may = await get('rights', {topic: name});
    } catch {
      may ??= {read: true}; // the tab displays the error
    }
    if (closed) return;
    const parts = Object.keys(PARTS).filter((each) => each === 'messages' ? may.read : each !== 'settings' || may.settings !== false);
    const part = asked in PARTS ? asked : parts[0];
    erase.hidden = !may.delete;
    fill(tabs, parts.map((each) => h('a', {href: link(each), 'aria-current': each === part ? 'page' : null}, t(each))));
    shown ??= PARTS[part](body, name, values);
  });
  learn();

  return {
    turn: (to) => to.argument === argument && Boolean(shown?.turn) && (shown.turn(to.values), true),
    async beat(now, changed) {
      if (changed) await learn();
      await shown?.beat(now, changed, may);
    },
    close() {
      closed = true;
      shown?.close?.();
    },
  };
}

function messagesOf(body, name, values) {
  const records = messages(name, values);
  body.append(records.element);
  return records;
}

function partitionsOf(body, name) {
  let from = 0;
  const list = h('section', {class: 'card'}, t('loading'));
  body.append(list);
  return renewed(list, () => get('topic', {topic: name, from}), (topic, load) =>
    [partitionTable(topic), pager(topic, (to) => { from = to; load(); })]);
}

function settingsOf(body, name) {
  let all = null;
  const list = h('section', {class: 'card'}, t('loading'));
  body.append(list);
  const rows = (settings) => table([[t('setting')], [t('value')], [t('source')]], settings.map((s) => [h('code', {}, s.name), h('code', {}, s.value || '–'), t('src_' + s.source)]));
  return renewed(list, () => get('topic', {topic: name}), (topic) => {
    const changed = topic.settings.filter((s) => !s.isDefault);
    return [changed.length ? rows(changed) : h('p', {class: 'soft'}, t('alldefaults')),
      h('details', {open: all ?? !changed.length, ontoggle: (e) => { all = e.target.open; }}, h('summary', {}, t('everything', {n: topic.settings.length})), rows(topic.settings))];
  });
}

/** Creates a tab that is reloaded every two seconds and whenever the cluster changes. */
function renewed(element, ask, draw) {
  let asked = 0;
  const load = inTurn(async () => {
    asked = Date.now();
    try {
      renew(element, draw(await ask(), load));
    } catch (failure) {
      renew(element, h('p', {class: 'badtext'}, t('failed', {why: failure.message})));
    }
  });
  return {async beat(now, changed) { if (changed || Date.now() - asked > 2000) await load(); }};
}

function partitionTable(topic) {
  const told = new Map();
  for (const {node, replicas} of topic.nodes) for (const r of replicas) told.set(node + ' ' + r.p, r);
  return table([[t('partition'), 'num'], [t('leader_'), 'num'], [t('replicas')], [t('quorum')], [t('start'), 'num'], [t('end'), 'num'], [t('size'), 'num'], [t('epoch'), 'num']],
    topic.partitions.map((p) => {
      const led = told.get(p.leader + ' ' + p.p) ?? {};
      return [String(p.p), p.leader < 0 ? h('span', {class: 'badtext'}, t('none')) : String(p.leader),
        h('span', {}, p.replicas.map((id, i) => {
          const r = told.get(id + ' ' + p.p);
          const late = !p.inSync.includes(id);
          return h('span', {class: late ? 'warntext' : null, title: r ? `${t('lag')}: ${count(r.lag)}` : t('unknown')}, (i ? ', ' : '') + id + (late ? ` (${t('late')}${r?.lag ? ' ' + count(r.lag) : ''})` : ''));
        })),
        t('quorumof', {q: p.quorum, n: p.replicas.length}),
        led.start === undefined ? '–' : count(led.start), led.end === undefined ? '–' : count(led.end), led.size === undefined ? '–' : bytes(led.size), String(p.epoch)];
    }));
}
