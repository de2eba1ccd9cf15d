// The denials view: recently denied operations and the commands that would allow them. All names are supplied by clients.

import {h, renew, moment} from '../dom.js';
import {count} from '../figures.js';
import {get, inTurn} from '../net.js';
import {t, tn, addWords} from '../words.js';
import {blockTable} from './blocks.js';
import {addSuggested, removeAcl, grant} from './acl-dialogs.js';

addWords({
  en: {
    de_missing_1: 'The denials of broker {list} are missing, because it is not responding.',
    de_missing: 'The denials of brokers {list} are missing, because they are not responding.',
  },
  ko: {de_missing: '응답하지 않는 브로커({list})의 거부 내역은 빠져 있습니다.'},
});

const EVERY_MS = 3000;
const word = name => name.toLowerCase().replaceAll('_', ' ');

/** Returns the button that opens the dialog for a suggestion. */
function button(principal, {purpose, command, acl}, done) {
  const [key, onclick] = !acl
    ? ['sec_choosetopic', () => grant(principal, done)]
    : purpose === 'REMOVE_RULE'
      ? ['sec_remove', () => removeAcl(acl, done)]
      : ['sec_allow', () => addSuggested(acl, done)];
  return h('button', {'aria-label': `${t(key)}: ${command}`, onclick}, t(key));
}

function advice({principal, rule, suggestions}, mayAlter, done) {
  return h(
    'div',
    {},
    rule ? t('deniedby', {rule}) : t('norule'),
    suggestions.map(each =>
      h(
        'div',
        {class: 'suggestion'},
        h('div', {class: 'soft'}, t('for_' + each.purpose)),
        h('code', {}, each.command),
        each.applied ? h('span', {class: 'tag'}, t('sec_added')) : mayAlter ? button(principal, each, done) : null,
      ),
    ),
    suggestions.length || rule ? null : h('div', {class: 'soft'}, t('nocommand')),
  );
}

export function open(main, {state}) {
  const body = h('div', {class: 'card'}, t('loading'));
  let asked = 0;
  let drawn = '';
  main.append(h('div', {class: 'head'}, h('h1', {}, t('denials'))), h('p', {class: 'soft'}, t('denialshint')), body);

  const load = inTurn(async () => {
    asked = Date.now();
    try {
      const [{nodes}, may] = await Promise.all([get('denials'), get('security')]);
      const missing = state.pulse.brokers.map(b => b.id).filter(id => !nodes.some(({node}) => node === id));
      // Replacing a button could swallow a click.
      const content = JSON.stringify([nodes, missing, may.alter]);
      if (content === drawn) return;
      drawn = content;
      const all = nodes.flatMap(({node, denials}) => denials.map(d => ({...d, node})));
      all.sort((a, b) => b.last - a.last);
      const hidden = nodes.reduce((sum, each) => sum + each.hidden, 0);
      renew(
        body,
        missing.length > 0 &&
          h('p', {role: 'status', class: 'note'}, tn('de_missing', missing.length, {list: missing.join(', ')})),
        all.length
          ? blockTable(
              [
                [t('time')],
                [t('user')],
                [t('host')],
                [t('deniedwhat')],
                [t('times'), 'num'],
                [t('node_'), 'num'],
                [t('why')],
              ],
              all.map(d => [
                moment(d.last).slice(0, 19),
                d.principal.replace(/^User:/, ''),
                d.host,
                word(d.operation) + ' ' + word(d.type) + (d.type === 'CLUSTER' ? '' : ' ' + d.name),
                count(d.times),
                String(d.node),
                advice(d, may.alter, load),
              ]),
            )
          : hidden || missing.length
            ? null
            : h('p', {class: 'empty'}, t('nodenials')),
        hidden ? h('p', {class: 'soft'}, tn('hiddendenials', hidden)) : null,
      );
    } catch (failure) {
      drawn = '';
      renew(body, h('p', {class: 'badtext'}, t('failed', {why: failure.message})));
    }
  });

  return {
    async beat() {
      if (Date.now() - asked > EVERY_MS) await load();
    },
  };
}
