// The parts that the dialogs and tables of the Security view share.

import {h} from '../dom.js';
import {actionDialog} from '../dialog.js';
import {t} from '../words.js';
import {blockTable} from './blocks.js';
import './security-words.js';

export function field(label, attributes) {
  return h(
    'label',
    {class: 'field'},
    label,
    h('input', {autocomplete: 'off', autocapitalize: 'none', spellcheck: 'false', ...attributes}),
  );
}

export function choice(label, name, options) {
  return h(
    'label',
    {class: 'field'},
    label,
    h(
      'select',
      {name},
      options.map(([value, text]) => h('option', {value}, text)),
    ),
  );
}

export const pair = (...fields) => h('div', {class: 'field-pair'}, fields);

/** A button in a table row. Its accessible name includes the subject of the row. */
export const rowButton = (text, subject, onclick) => h('button', {'aria-label': `${text}: ${subject}`, onclick}, text);

/** Like blockTable, with a last cell for the buttons of each row. That column is omitted if no row has a button. */
export function actionTable(heads, rows) {
  return rows.some(row => row.at(-1))
    ? blockTable([...heads, [t('sec_actions'), 'row-buttons']], rows)
    : blockTable(
        heads,
        rows.map(row => row.slice(0, -1)),
      );
}

/** Like actionDialog, but `command` may return null if no command has exactly the same effect. */
export function securityDialog({command, fields, ...options}) {
  const none = h('p', {class: 'soft no-command', hidden: true}, t('sec_nocommand'));
  const opened = actionDialog({
    ...options,
    fields: [fields, none],
    command: data => {
      const words = command(data);
      none.hidden = words !== null;
      return words ?? [];
    },
  });
  opened.dialog.classList.add('security');
  return opened;
}

/** Returns whether the command line would take one of the names for an option. */
export const hasOptionLike = (...names) => names.some(name => name.startsWith('-'));
