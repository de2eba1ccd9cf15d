// The parts that lists share: state in the URL, sortable tables that become cards on a phone, and periodic reloading.

import {h, renew} from '../dom.js';
import {isPartial} from '../figures.js';
import {inTurn} from '../net.js';
import {t} from '../words.js';

/**
 * Keeps the filter, order and page of a list in the URL, so that Back and a reload restore them. A change replaces the
 * history entry, which the view must pass back: a top-level list exposes `turn`, and a tab of a topic exposes `show`.
 */
export function listState(path, given, load) {
  let values = given;
  const filter = h('input', {
    type: 'search',
    placeholder: t('filter'),
    'aria-label': t('filter'),
    oninput: () => set({filter: filter.value.trim(), from: ''}),
  });
  const internal = h('input', {type: 'checkbox', onchange: () => set({internal: internal.checked, from: ''})});

  function set(changes) {
    values = new URLSearchParams(values);
    for (const [name, value] of Object.entries(changes)) {
      if (value) values.set(name, value);
      else values.delete(name);
    }
    location.replace('#/' + path + (values.size ? '?' + values : ''));
  }

  function fillForm() {
    if (filter.value.trim() !== (values.get('filter') ?? '')) filter.value = values.get('filter') ?? '';
    internal.checked = values.get('internal') === 'true';
  }

  function show(changed) {
    values = changed;
    fillForm();
    load();
  }

  fillForm();
  return {
    filter,
    set,
    show,
    internal: h('label', {}, internal, t('internal')),
    values: () => Object.fromEntries(values),
    turn(to) {
      if (!to.argument) show(to.values);
      return !to.argument;
    },
  };
}

/**
 * Creates a table. Heads are [text, class, sort key], and sort keys require the `listState`. On a phone, each row is a card
 * without the columns of class "minor".
 */
export function listTable(heads, rows, state) {
  const {sort = 'name', descending} = state?.values() ?? {};
  const head = ([text, kind, key]) => {
    if (!key) return h('th', {class: kind, scope: 'col'}, text);
    const next = {sort: key, descending: key === sort ? !descending : Boolean(kind?.includes('num')), from: ''};
    return h(
      'th',
      {
        class: 'sortable ' + (kind ?? ''),
        scope: 'col',
        'aria-sort': key === sort && (descending ? 'descending' : 'ascending'),
      },
      h('button', {onclick: () => state.set(next)}, text),
    );
  };
  return h(
    'div',
    {class: 'wide'},
    h(
      'table',
      {class: 'list'},
      h('thead', {}, h('tr', {}, heads.map(head))),
      h(
        'tbody',
        {},
        rows.map(row =>
          h(
            'tr',
            {},
            row.map((cell, i) => h('td', {class: heads[i][1], 'data-label': i > 0 && heads[i][0]}, cell)),
          ),
        ),
      ),
    ),
  );
}

/** Says why a page of topics is empty. */
export const noTopics = ({total}, listing) =>
  t(listing.values().filter || total > 0 ? 'notopicmatch' : isPartial(total) ? 'nonevisible' : 'mapempty');

/** Returns `load`, and a `beat` that calls it at the interval, whenever the cluster changes, and after a failure. */
export function reloading(element, everyMs, ask, draw) {
  let dueAt = 0;
  const load = inTurn(async () => {
    try {
      renew(element, draw(await ask()));
      dueAt = Date.now() + everyMs;
    } catch (failure) {
      renew(element, h('p', {class: 'badtext'}, t('failed', {why: failure.message})));
      dueAt = Date.now() + 2000;
    }
  });
  return {
    load,
    async beat(_, changed) {
      if (changed || Date.now() > dueAt) await load();
    },
  };
}
