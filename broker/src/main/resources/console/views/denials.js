// The denials view: recently denied operations and the commands that would allow them. All names are supplied by clients.

import {h, renew, table, count, moment} from '../dom.js';
import {get, inTurn} from '../net.js';
import {t, tn} from '../words.js';

const EVERY_MS = 3000;
const word = (name) => name.toLowerCase().replaceAll('_', ' ');

function advice({rule, suggestions}) {
  return h('div', {}, rule ? t('deniedby', {rule}) : t('norule'),
    suggestions.map(({purpose, command}) => h('div', {class: 'suggestion'}, h('div', {class: 'soft'}, t('for_' + purpose)), h('code', {}, command))),
    suggestions.length || rule ? null : h('div', {class: 'soft'}, t('nocommand')));
}

export function open(main) {
  const body = h('div', {class: 'card'}, t('loading'));
  let asked = 0;
  main.append(h('div', {class: 'head'}, h('h1', {}, t('denials'))), h('p', {class: 'soft'}, t('denialshint')), body);

  const load = inTurn(async () => {
    asked = Date.now();
    try {
      const {nodes} = await get('denials');
      const all = nodes.flatMap(({node, denials}) => denials.map((d) => ({...d, node})));
      all.sort((a, b) => b.last - a.last);
      const hidden = nodes.reduce((sum, each) => sum + each.hidden, 0);
      renew(body, all.length ? table(
        [[t('time')], [t('user')], [t('host')], [t('deniedwhat')], [t('times'), 'num'], [t('node_'), 'num'], [t('why')]],
        all.map((d) => [moment(d.last).slice(0, 19), d.principal.replace(/^User:/, ''), d.host,
          word(d.operation) + ' ' + word(d.type) + (d.type === 'CLUSTER' ? '' : ' ' + d.name), count(d.times), String(d.node),
          advice(d)]))
        : hidden ? null : h('p', {class: 'empty'}, t('nodenials')),
      hidden ? h('p', {class: 'soft'}, tn('hiddendenials', hidden)) : null);
    } catch (failure) {
      renew(body, h('p', {class: 'badtext'}, t('failed', {why: failure.message})));
    }
  });

  return {async beat() { if (Date.now() - asked > EVERY_MS) await load(); }};
}
