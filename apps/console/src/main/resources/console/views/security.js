// The Security view: one tab each for users, teams, ACLs and quotas, as far as the user may see them.

import {h, fill, renew} from '../dom.js';
import {get, inTurn} from '../net.js';
import {t} from '../words.js';
import {listState} from './listing.js';
import {pager} from './pager.js';
import * as users from './users.js';
import * as acls from './acls.js';
import * as quotas from './quotas.js';
import * as teams from './teams.js';

/** Each tab exports `isOffered(may)`, `hint(context)`, `buttons(context)`, `list(items, context)` and the key `empty`. */
const TABS = {users, teams, acls, quotas};
const RETRY_MS = 3000;

export function open(main, {argument, values, state}) {
  const tabs = h('nav', {class: 'tabs', 'aria-label': t('security')});
  const buttons = h('div', {class: 'row'});
  const hint = h('p', {class: 'soft'});
  const body = h('div', {class: 'card'}, t('loading'));
  const listing = listState('security/' + encodeURIComponent(argument), values, () => load());
  let failedAt = null;
  let drawn = '';
  main.append(
    h('div', {class: 'head'}, h('h1', {}, t('security')), h('span', {class: 'grow'}), listing.filter, buttons),
    tabs,
    hint,
    body,
  );

  const load = inTurn(async () => {
    const {filter, from, principal} = listing.values();
    try {
      const may = await get('security');
      const offered = Object.keys(TABS).filter(name => TABS[name].isOffered(may));
      const name = offered.includes(argument) ? argument : offered[0];
      const notice = !name ? 'sec_noaccess' : name === 'acls' && !may.authorizer ? 'sec_disabled' : null;
      const page = notice ? null : await get('security/' + name, {filter, from, principal});
      failedAt = null;
      // The metadata also changes for other reasons, and replacing a button could swallow a click.
      const content = JSON.stringify([may, page, filter, principal]);
      if (content === drawn) return;
      drawn = content;
      fill(
        tabs,
        offered.map(each =>
          h('a', {href: '#/security/' + each, 'aria-current': each === name ? 'page' : null}, t('sec_' + each)),
        ),
      );
      if (notice) showNotice(notice);
      else showPage(TABS[name], page[name], page, {may, principal, self: state.pulse?.user, done: load});
    } catch (failure) {
      failedAt = Date.now();
      drawn = '';
      renew(body, h('p', {class: 'badtext'}, t('failed', {why: failure.message})));
    }
  });

  function showNotice(key) {
    fill(buttons);
    fill(hint);
    fill(body, h('p', {class: 'empty'}, t(key)));
  }

  function showPage(tab, items, page, context) {
    fill(buttons, tab.buttons(context));
    fill(hint, tab.hint(context));
    const {filter} = listing.values();
    fill(
      body,
      items.length ? tab.list(items, context) : h('p', {class: 'empty'}, t(filter ? 'sec_nomatch' : tab.empty)),
      pager(page, from => listing.set({from})),
    );
  }

  return {
    turn(to) {
      if (to.argument === argument) listing.show(to.values);
      return to.argument === argument;
    },
    async beat(_, changed) {
      // The usage of teams changes without the metadata.
      if (changed || argument === 'teams' || (failedAt !== null && Date.now() - failedAt > RETRY_MS)) await load();
    },
  };
}
